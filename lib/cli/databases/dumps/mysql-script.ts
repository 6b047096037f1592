// The output of mysqldump is adapted line by line: it escapes the line breaks in data. Lines are read as Latin-1, which
// keeps every byte.
import { InputError } from '../../terminal';

const HEADER = /^-- (MySQL|MariaDB) dump /;
const TRAILER = /^-- Dump completed/;
/** A line of MariaDB for its own client, before the header. */
const SANDBOX = /^\/\*M?!999999\\- /;
const NAME = '(?:`(?:[^`]|``)*`|\'[^\']*\'|"[^"]*")';
const DEFINER = new RegExp(`^((?:/\\*!\\d+ |CREATE ).*?)DEFINER=${NAME}(?:@${NAME})? ?`);
const ALTER_DATABASE = new RegExp(`^ALTER DATABASE ${NAME} `);
/** The statements that are left out, by the name under which they are reported. */
const LEFT_OUT: [kind: string, pattern: RegExp][] = [
  ['replication settings', /^SET (@@GLOBAL\.GTID_PURGED|GLOBAL gtid_slave_pos)/],
  ['replication settings', /^CHANGE (MASTER|REPLICATION SOURCE) TO /],
  ['', /^(SET @@SESSION\.SQL_LOG_BIN|SET @MYSQLDUMP_TEMP_LOG_BIN|CREATE DATABASE |\/\*!40000 DROP DATABASE |USE `)/],
];
/** The column that the controller adds to an empty table, without which the group rejects rows. */
const ROW_ID = '  `my_row_id` bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE,\n  UNIQUE KEY (`my_row_id`)\n';

/** Adapts the dump of any server to the owner of a database in a group. */
export class MysqlScript {
  /** What was changed. */
  public readonly leftOut = new Set<string>();
  public readonly keyless: string[] = [];
  public hasBegun = false;
  private isComplete = false;
  private isSkipping = false;
  /** Inside of a routine or a trigger, lines are the user's. */
  private isInBody = false;
  private database?: string;
  /** The lines of a CREATE TABLE. */
  private table?: string[];

  /** Returns what takes the place of a line, which has its line break. */
  public adapt(line: string): string {
    if (!this.hasBegun) {
      this.hasBegun = HEADER.test(line);
      if (!this.hasBegun && line.trim() !== '' && !line.startsWith('--') && !SANDBOX.test(line)) {
        throw new InputError('the input is no dump of mysqldump, or lacks its comments, which show its end');
      }
      return '';
    }
    this.isComplete = (!this.isInBody && TRAILER.test(line)) || (this.isComplete && line.trim() === '');
    if (line.startsWith('INSERT INTO ') || SANDBOX.test(line)) {
      return SANDBOX.test(line) ? '' : line;
    }
    if (this.table !== undefined) {
      return this.inTable(line, this.table);
    }
    this.isInBody = line.startsWith('DELIMITER ') ? line.trim() !== 'DELIMITER ;' : this.isInBody;
    return this.isInBody ? this.forOwner(line) : this.statement(line);
  }

  /** Throws unless the last line was that of mysqldump. */
  public checkEnd(): void {
    if (!this.isComplete) {
      throw new InputError(this.hasBegun ? 'the dump is cut short' : 'the input is empty, or ends before a dump');
    }
  }

  private statement(line: string): string {
    if (line.startsWith('USE `') && (this.database ??= line) !== line) {
      throw new InputError('the dump has several databases: dump only one');
    }
    const [kind] = LEFT_OUT.find(([, pattern]) => pattern.test(line)) ?? [];
    if (kind !== undefined || this.isSkipping) {
      this.leftOut.add(kind ?? '');
      this.isSkipping = !line.trimEnd().endsWith(';');
      return '';
    }
    if (/^CREATE TABLE .*\(\s*$/.test(line)) {
      this.table = [line];
      return '';
    }
    return this.forOwner(line);
  }

  private forOwner(line: string): string {
    if (DEFINER.test(line)) {
      this.leftOut.add('definers');
    }
    // MySQL 8 has removed this mode
    const modes = /^\/\*!50003 SET sql_mode/.test(line)
      ? line.replace(/NO_AUTO_CREATE_USER,|,?NO_AUTO_CREATE_USER/, '') : line;
    return modes.replace(DEFINER, '$1').replace(ALTER_DATABASE, 'ALTER DATABASE ');
  }

  private inTable(line: string, lines: string[]): string {
    if (!line.startsWith(')')) {
      lines.push(line);
      return '';
    }
    this.table = undefined;
    // a line without a semicolon is followed by partitions, which a unique key would have to include
    if (hasKey(lines) || !line.trimEnd().endsWith(';')) {
      return [...lines, line].join('');
    }
    this.keyless.push(/`(.*)`/.exec(lines[0])?.[1] ?? '');
    return `${lines.join('').trimEnd()},\n${ROW_ID}${line}`;
  }
}

/** Whether a table has a key that the group accepts, or a column that excludes `my_row_id`. */
function hasKey(lines: string[]): boolean {
  const columns = lines.map((line) => line.replace(/'(\\.|[^'\\])*'/g, '')).filter((line) => line.startsWith('  `'));
  const isRequired = (name: string): boolean =>
    columns.some((line) => line.startsWith(`  ${name} `) && line.includes(' NOT NULL'));
  const unique = lines.flatMap((line) => /^ {2}UNIQUE KEY `.*?` \((.*)\)/.exec(line)?.[1] ?? []);
  return lines.some((line) => line.startsWith('  PRIMARY KEY '))
    || columns.some((line) => / AUTO_INCREMENT\b/.test(line))
    || unique.some((key) => key.split(',').every((part) => isRequired(part.replace(/ DESC$/, ''))));
}
