import { Token, erase, listAt } from './mysql-tokens';

/** The column that the controller adds to an empty table, without which the group rejects rows. */
const ROW_ID = ', `my_row_id` bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE, UNIQUE KEY (`my_row_id`)';
const NO_COLUMN = /^(CONSTRAINT|PRIMARY|UNIQUE|KEY|INDEX|FULLTEXT|SPATIAL|FOREIGN|CHECK|LIKE|SELECT)$/;
/** MariaDB's types, whose values a dump has as texts. */
const TYPES = new Map([['UUID', 'char(36)'], ['INET4', 'varchar(15)'], ['INET6', 'varchar(45)']]);
/** The types whose default must be an expression in MySQL. */
const LARGE_TYPE = /(TEXT|BLOB)$|^JSON$/;
/** The only functions that MySQL takes as a default without parentheses around them. */
const NOW = /^(CURRENT_TIMESTAMP|NOW|LOCALTIME(STAMP)?)$/;
/** The group replicates only InnoDB. These engines store the same rows. */
const ENGINE = /^(ARIA|MYISAM|MEMORY|HEAP|CSV|ARCHIVE)$/;
/** The options of those engines, and of MariaDB's InnoDB, which say how rows are stored. */
const STORAGE_OPTION = /^`?(PAGE_CHECKSUM|TRANSACTIONAL|PAGE_COMPRESSED|PAGE_COMPRESSION_LEVEL)`?$/;

/** Adapts the tables of MySQL and MariaDB to a group, and their rows to those tables. */
export class MysqlTables {
  /** The tables that have got `my_row_id`. */
  public readonly keyless = new Set<string>();
  /** The visible columns of each table that has generated ones, and the names of the latter. */
  private readonly generated = new Map<string, { columns: string[]; names: string[] }>();
  private readonly checks = new Map<string, string>();

  /** `changes`: gets each kind of a change, for the user. */
  constructor(private readonly changes: Set<string>) {}

  /** Whether the rows of a table need `insert`. */
  public hasGenerated(table: string): boolean {
    return this.generated.has(table);
  }

  /** Adapts a CREATE TABLE, whose list of columns opens at an index. */
  public create(tokens: Token[], opening: number): void {
    const table = tokens[opening - 1].name;
    const [items, closing] = listAt(tokens, opening);
    const columns = items.filter(([first, type]) => type !== undefined && !NO_COLUMN.test(first.word));
    const options = tokens.slice(closing + 1);
    columns.forEach((column) => this.column(column));
    items.forEach((item) => this.check(table, item));
    this.options(options);
    const names = columns.filter((column) => has(column, 'AS')).map(nameOf);
    this.generated.delete(table);
    if (names.length > 0) {
      this.generated.set(table, { names, columns: columns.filter((column) => !has(column, 'INVISIBLE')).map(nameOf) });
    }
    this.keyless.delete(table);
    // a unique key would have to include the columns of partitions
    const isPlain = columns.length > 0 && !options.some(({ word }) => word === 'PARTITION' || word === 'SELECT');
    if (isPlain && !hasKey(items, columns)) {
      this.keyless.add(table);
      items[items.length - 1].slice(-1)[0].text += ROW_ID;
    }
  }

  /** Adapts an ALTER TABLE, whose table is at an index. phpMyAdmin adds the keys after the rows. */
  public alter(tokens: Token[], table: number): void {
    if (tokens.some(({ word }) => word === 'PRIMARY') && this.keyless.delete(tokens[table].name)) {
      tokens[table].text += ' DROP COLUMN `my_row_id`,';
    }
  }

  /** MariaDB dumps the values of generated columns, which MySQL rejects. `table`: the index of its name. */
  public insert(tokens: Token[], table: number): void {
    const known = this.generated.get(tokens[table].name);
    const [listed, end] = tokens[table + 1].word === '(' ? listAt(tokens, table + 1) : [undefined, table];
    if (known === undefined || !/^VALUES?$/.test(tokens[end + 1]?.word)) {
      return;
    }
    const isGenerated = (listed?.map(nameOf) ?? known.columns).map((name) => known.names.includes(name));
    for (let next = end + 2; tokens[next]?.word === '(';) {
      const [values, closing] = listAt(tokens, next);
      for (const value of values.filter((_, i) => isGenerated[i])) {
        erase(value);
        value[0].text += 'DEFAULT';
      }
      next = tokens[closing + 1]?.word === ',' ? closing + 2 : tokens.length;
    }
  }

  private column(column: Token[]): void {
    const [, type] = column;
    if (TYPES.has(type.word)) {
      this.changes.add(`${type.text} to ${TYPES.get(type.word)}`);
      type.text = `${TYPES.get(type.word)} CHARACTER SET ascii`;
    }
    const at = column.findIndex(({ word, depth }) => word === 'DEFAULT' && depth === 1) + 1;
    const [value, next] = at === 0 ? [] : column.slice(at);
    if (value === undefined || value.word === '(' || value.word === 'NULL') {
      return;
    }
    const isNow = NOW.test(value.word) && /^(DATETIME|TIMESTAMP)$/.test(type.word);
    const isCall = next?.word === '(';
    if (isCall ? !isNow : LARGE_TYPE.test(type.word)) {
      const last = isCall ? column.slice(at).find(({ word, depth }) => word === ')' && depth === 1)
        : next?.word === '\'' ? next : value;
      value.text = `(${value.text}`;
      (last ?? value).text += ')';
    }
  }

  /** The name of a check is unique within a table in MariaDB, and within a database in MySQL. */
  private check(table: string, [first, name, kind]: Token[]): void {
    if (first.word !== 'CONSTRAINT' || kind?.word !== 'CHECK') {
      return;
    }
    if ((this.checks.get(name.name) ?? table) === table) {
      this.checks.set(name.name, table);
    } else {
      this.changes.add('the repeated names of checks');
      erase([first, name]);
    }
  }

  private options(options: Token[]): void {
    options.forEach(({ word }, i) => {
      const option = options.slice(i, options[i + 1]?.word === '=' ? i + 3 : i + 2);
      const value = option[option.length - 1];
      if (word === 'ENGINE' && ENGINE.test(value.word)) {
        this.changes.add(`${value.text} to InnoDB`);
        value.text = 'InnoDB';
      } else if (STORAGE_OPTION.test(word) || (word === 'ROW_FORMAT' && /^(FIXED|PAGE)$/.test(value.word))) {
        erase(option);
      }
    });
  }
}

const nameOf = ([first]: Token[]): string => first.name.toLowerCase();

/** Whether a column or a key has these words in a row, outside of its parentheses. */
function has(item: Token[], words: string): boolean {
  return ` ${item.filter(({ depth }) => depth === 1).map(({ word }) => word).join(' ')} `.includes(` ${words} `);
}

/** Whether a table has a key that the group accepts, or a column that excludes `my_row_id`. */
function hasKey(items: Token[][], columns: Token[][]): boolean {
  const required = columns.filter((column) => has(column, 'NOT NULL')).map(nameOf);
  const isRequired = ([name, next]: Token[]): boolean => required.includes(nameOf([name])) && next?.word !== '(';
  return items.some((item) => has(item, 'PRIMARY KEY'))
    || columns.some((column) => has(column, 'AUTO_INCREMENT') || column[1].word === 'SERIAL')
    || items.filter((item) => has(item, 'UNIQUE')).some((item) => {
      const opening = item.findIndex(({ word }) => word === '(');
      return columns.includes(item) ? has(item, 'NOT NULL')
        : opening >= 0 && listAt(item, opening)[0].every(isRequired);
    });
}
