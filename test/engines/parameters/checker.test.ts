import type { Chart } from 'cdk8s';
import { Check } from '../../../lib/core';
import { ParameterChecker } from '../../../lib/engines';
import { MYSQL_PARAMETERS } from '../../../lib/engines/mysql/parameter-check';
import { TABLE as MYSQL_TABLE } from '../../../lib/engines/mysql/parameters';
import { parseParameterTable } from '../../../lib/engines/parameter-table';
import { POSTGRESQL_PARAMETERS } from '../../../lib/engines/postgresql';
import { TABLE as POSTGRESQL_TABLE } from '../../../lib/engines/postgresql/parameters';
import { RABBITMQ_PARAMETERS } from '../../../lib/engines/rabbitmq/parameter-check';
import { TABLE as RABBITMQ_TABLE } from '../../../lib/engines/rabbitmq/parameters';
import { VALKEY_PARAMETERS } from '../../../lib/engines/valkey/parameters';
import { OPERATOR_POOLER_PARAMETERS, POOLER_PARAMETERS } from '../../../lib/replicated/pooler';
import { aBroker, aChart, aLenientChart, aDatabase, mysql, objectsOf, rabbitmq, warningsOf } from '../../given';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';
import { renewed, writeTable } from './table-writer';

const check = new Check(aChart());

describe('the checker of parameters', () => {
  const checker = new ParameterChecker({
    product: 'Memo',
    table: '# sizes: in pages\n1..9|no+limit: size\n  log_size\n<string> @1.10..: motto\n',
    reserved: [['is fixed', 'log_*']],
  });

  test('accepts ranges and keywords, also of a name that matches a reserved pattern', () => {
    const parameters = { size: '9', log_size: 'no limit', motto: 'x' };
    expect(checker.check(check, parameters, { series: '1.10' })).toEqual(parameters);
  });

  test('reports all problems at once', () => {
    const parameters = { size: '10', sise: '1', log_file: 'x', motto: 'x' };
    expect(() => checker.check(check, parameters, { series: '1.9' })).toThrow(expect.objectContaining({
      problems: [
        '[shop] parameters: size must be a whole number from 1 to 9 or no limit, got \'10\': use one of these',
        '[shop] parameters: sise isn\'t among the known parameters of Memo: did you mean \'size\'?',
        '[shop] parameters: log_file is fixed, got \'x\': leave it out',
        '[shop] parameters: Memo 1.9 has no parameter motto, which requires 1.10 or newer: leave it out',
      ],
    }));
  });

  test('reads a file mode of PostgreSQL as octal', () => {
    expect(POSTGRESQL_PARAMETERS.check(check, { log_file_mode: '0640' })).toEqual({ log_file_mode: '0640' });
  });
});

describe('an unknown name', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['MySQL', (chart) => aDatabase(chart, { engine: mysql({ future_option: '7' }) }), 'future_option=7'],
    ['RabbitMQ', (chart) => aBroker(chart, undefined, { engine: rabbitmq({ parameters: { future_option: '7' } }) }, 'orders'), 'future_option = 7'],
  ])('reaches %s with a warning', (product, create, line) => {
    const chart = aLenientChart();
    create(chart);
    const warnings = warningsOf(() => expect(JSON.stringify(objectsOf(chart))).toContain(line));
    expect(warnings).toEqual([expect.stringContaining(`future_option isn't among the known parameters of ${product}`)]);
  });

  test('of CloudNativePG\'s pooler is a warning, because the pooler may be newer', () => {
    const chart = aLenientChart();
    anOperatorDatabase(chart, { pooler: { parameters: { max_client_conns: '5', auth_type: 'md5' } } });
    expect(warningsOf(() => objectsOf(chart))).toEqual([expect.stringContaining('did you mean \'max_client_conn\'?')]);
  });
});

describe('an unknown name doesn\'t bypass the reserved names', () => {
  const use = { unknown: 'unknown-parameter' } as const;

  test.each([
    'skip_log_bin', 'loose_sync_binlog', 'loose_disable_innodb_doublewrite', 'loose_skip_grant_tables', 'skip_slave_start', 'slave_skip_errors',
    'binlog_ignore_db', 'replicate_do_db', 'initialize_insecure', 'early_plugin_load', 'group_replication',
  ])('of MySQL: %s', (name) => {
    expect(() => MYSQL_PARAMETERS.check(check, { [name]: '1' }, use)).toThrow('got \'1\': leave it out');
  });

  test.each(['stomp.default_user', 'web_mqtt.tcp.port', 'node_tags.rejected_settings', 'http_dispatch.auth_backends.1'])('of RabbitMQ: %s', (name) => {
    expect(() => RABBITMQ_PARAMETERS.check(check, { [name]: '1' }, use)).toThrow('got \'1\': leave it out');
  });
});

describe('the tables', () => {
  test.each(Object.entries({ MYSQL_TABLE, POSTGRESQL_TABLE, RABBITMQ_TABLE }))('%s is read without a loss', (_, table) => {
    expect(`\n${writeTable(parseParameterTable(table))}`).toBe(table);
  });

  test.each(Object.entries({
    MYSQL_PARAMETERS, POSTGRESQL_PARAMETERS, RABBITMQ_PARAMETERS, VALKEY_PARAMETERS, POOLER_PARAMETERS, OPERATOR_POOLER_PARAMETERS,
  }))('%s has a rule for each name', (_, checker) => {
    for (const { name, first, last } of checker.definitions.filter(({ values }) => values[0] !== '<string>')) {
      expect(() => checker.check(check, { [name]: '?' }, { series: first || last })).toThrow(`${name} must be`);
    }
  });
});

describe('a renewal from a server of series 17', () => {
  test.each([
    ['adds a name for this series', '', '1..5 ms: a', '1..5 ms @17..17: a'],
    ['extends a definition of the next series', '1..5 @18..: a', '1..5: a', '1..5 @17..: a'],
    ['widens a range, and never narrows it', '1..5 @17..: a', '2..9: a', '1..5 @18..: a\n1..9 @17..17: a'],
    ['adds keywords', 'x|y @17..17: a', 'y|z: a', 'x|y|z @17..17: a'],
    ['keeps formats, and names that the server lacks', '<zone>: a b', '<string>: a', '<zone>: a b'],
  ])('%s', (_, table, listed, expected) => {
    expect(writeTable(renewed(parseParameterTable(table), parseParameterTable(listed), '17', ['16', '17', '18']))).toBe(`${expected}\n`);
  });
});
