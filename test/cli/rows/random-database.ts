import * as fc from 'fast-check';
import { COLUMN_TYPES } from './column-types';
import type { Engine } from './servers';

const KEYS = ['serial', 'text', 'bytes', 'composite', 'unique'] as const;
const TRIGGERS = ['none', 'none', 'none', 'counter', 'audit', 'stamp', 'renumber'] as const;
const EMAILS = ['none', 'plain', 'lower', 'partial'] as const;
/** A new row has this ID, which is above those of the past. */
const NEW_IDS = 100;

const rowArbitrary = fc.record({
  values: fc.array(fc.nat(), { minLength: 4, maxLength: 4 }),
  parents: fc.array(fc.option(fc.nat(), { freq: 3 }), { minLength: 2, maxLength: 2 }),
  fate: fc.constantFrom('stays', 'stays', 'stays', 'deleted', 'deleted', 'changed', 'replaced'),
});
const tableArbitrary = fc.record({
  key: fc.constantFrom(...KEYS),
  types: fc.array(fc.noBias(fc.nat()), { maxLength: 4, size: 'max' }),
  parents: fc.array(fc.nat(), { maxLength: 2 }),
  email: fc.constantFrom(...EMAILS),
  trigger: fc.constantFrom(...TRIGGERS),
  hasGenerated: fc.boolean(),
  isNamed: fc.constantFrom(true, true, true, false),
  rows: fc.array(rowArbitrary, { minLength: 1, maxLength: 12, size: 'max' }),
});
export const databaseArbitrary = fc.record({
  tables: fc.array(tableArbitrary, { minLength: 1, maxLength: 4, size: 'max' }),
  withoutTriggers: fc.boolean(),
  hasPrimary: fc.constantFrom(true, true, true, false),
});
export type Given = typeof databaseArbitrary extends fc.Arbitrary<infer T> ? T : never;
type Table = Given['tables'][number];

/** The SQL of a random database with its mistakes, and a model of what has to come back. A row is `table:id`. */
export class RandomDatabase {
  public readonly names: string[];
  public readonly lost = new Set<string>();
  /** The rows that the script has. */
  public readonly wanted = new Set<string>();
  public readonly skipped = new Set<string>();
  private readonly isMysql: boolean;
  private readonly tables: Table[];

  constructor(private readonly engine: Engine, { tables, hasPrimary }: Given) {
    this.isMysql = engine === 'mysql';
    this.tables = tables;
    this.names = tables.map((_, t) => `Table ${t}`).filter((_, t) => t === 0 || tables[t].isNamed);
    const rows = this.rows();
    const spread = (set: Set<string>, mayJoin: (row: string) => boolean): void => {
      for (let size = -1; size < set.size;) {
        size = set.size;
        rows.filter((row) => mayJoin(row.id) && row.parents.some((parent) => set.has(parent))).forEach(({ id }) =>
          set.add(id));
      }
    };
    rows.filter(({ fate }) => ['deleted', 'replaced'].includes(fate)).forEach(({ id }) => this.lost.add(id));
    spread(this.lost, () => true);
    // without a primary, each row of the past is taken for a lost one
    const seemsLost = (id: string): boolean => !hasPrimary || this.lost.has(id);
    rows.filter(({ id, t }) => this.isNamed(t) && seemsLost(id)).forEach(({ id }) => this.wanted.add(id));
    spread(this.wanted, seemsLost);
    rows.filter(({ id, t, fate }) =>
      this.lost.has(id) && (!this.wanted.has(id) || (fate === 'replaced' && tables[t].email !== 'none')))
      .forEach(({ id }) => this.skipped.add(id));
    spread(this.skipped, (id) => this.lost.has(id));
  }

  public rows() {
    return this.tables.flatMap((table, t) => table.rows.map((row, i) => ({
      ...row,
      t,
      number: i + 1,
      id: `${t}:${i + 1}`,
      parents: table.parents.flatMap((_, p) => this.parentOf(t, row, p)?.join(':') ?? []),
    })));
  }

  public isNamed(t: number): boolean {
    return this.names.includes(`Table ${t}`);
  }

  public schema(): string {
    const all = (statements: (table: Table, t: number) => string[]): string[] => this.tables.flatMap(statements);
    return [
      this.isMysql ? `set sql_mode = ''` : `create type mood as enum ('sad', 'it''s ok')`,
      'create table counter (id int primary key, n int)', 'insert into counter values (1, 0)',
      `create table audit (id ${this.serial()} primary key, t int)`,
      ...all((table, t) => this.create(table, t)),
      ...this.rows().map(({ t, number }) => this.insert(t, number)),
      ...this.isMysql ? ['set foreign_key_checks = off'] : [],
      ...all((table, t) => table.parents.map((parent, p) => `alter table ${this.name(t)} add foreign key `
        + `(${this.keyColumns(parent, `p${p}`)}) references ${this.name(parent)} (${this.keyColumns(parent, 'id')})`)),
      ...all((table, t) => this.trigger(table, t)),
    ].map((statement) => `${statement};\n`).join('');
  }

  /** Deletes the lost rows, changes others, and lets new rows take the addresses of the replaced ones. */
  public mistakes(): string {
    const where = ({ t, number }: any) => `where (${this.keyColumns(t, 'id')}) = (${this.keyOf(t, number)})`;
    const [lost, kept] = [true, false].map((isLost) => this.rows().filter(({ id }) => this.lost.has(id) === isLost));
    return [
      this.isMysql ? `set foreign_key_checks = off, sql_mode = ''`
        : 'reset role; set session_replication_role = replica',
      ...lost.map((row) => `delete from ${this.name(row.t)} ${where(row)}`),
      ...kept.filter(({ fate }) => fate === 'changed').map((row) =>
        `update ${this.name(row.t)} set note = 'NOTE' ${where(row)}`),
      ...lost.filter(({ fate }) => fate === 'replaced').map(({ t, number }) =>
        this.insertNew(t, NEW_IDS + number, number)),
      'update counter set n = 0', 'delete from audit',
    ].map((statement) => `${statement};\n`).join('');
  }

  /** An insert of the app. Without an ID, the table gives it one. */
  public insertNew(t: number, id: number | undefined, email: number): string {
    const address = this.tables[t].email === 'lower' ? `'USER${email}@a'` : `'user${email}@a'`;
    const [columns, values] = id === undefined ? ['', ''] : [`${this.keyColumns(t, 'id')}, `, `${this.keyOf(t, id)}, `];
    return `insert into ${this.name(t)} (${columns}number, email) values (${values}${id ?? 0}, ${address})`;
  }

  /** The statements that print each row with its exact values, in another way than the script reads them. */
  public contents(): string {
    return this.tables.map((table, t) => {
      const columns = [
        ...this.keyColumns(t, 'id').split(', '), 'email', 'note', ...table.hasGenerated ? ['twice'] : [],
        ...table.parents.flatMap((parent, p) => this.keyColumns(parent, `p${p}`).split(', ')),
      ].map((column) => `hex(${column})`);
      const exact = table.types.map((type, c) => /^(float|double)/.test(this.type(type)[0]) ? `c${c} * 1e0`
        : this.type(type)[0] === 'json' ? `hex(cast(concat(c${c}) as json))` : `hex(cast(c${c} as binary))`);
      const row = this.isMysql ? `json_array(${[...columns, ...exact]})` : 'to_json(t::text)';
      return `select concat('${t}:', number, ' ', ${row}) from ${this.name(t)} t;\n`;
    }).join('');
  }

  private create({ key, types, parents, email, hasGenerated }: Table, t: number): string[] {
    const id = key === 'serial'
      ? [`id ${this.serial()}`] : this.keyDefinition(t, 'id').map((column) => `${column} not null`);
    const columns = [
      ...id, 'number int', `email varchar(40)${this.isMysql ? ' collate utf8mb4_bin' : ''}`,
      `note varchar(9) default 'note'`,
      ...types.map((type, c) => `c${c} ${this.type(type)[0]}`),
      ...parents.flatMap((parent, p) => this.keyDefinition(parent, `p${p}`)),
      ...hasGenerated ? ['twice int generated always as (number * 2) stored'] : [],
      `${key === 'unique' ? 'unique' : 'primary key'} (${this.keyColumns(t, 'id')})`,
    ];
    const index = {
      none: '',
      plain: '(email)',
      lower: '((lower(email)))',
      partial: this.isMysql ? `((if(email <> 'it''s', email, null)))` : `(email) where email <> 'it''s'`,
    }[email];
    const indexes = index ? [`create unique index email${t} on ${this.name(t)} ${index}`] : [];
    return [`create table ${this.name(t)} (${columns.join(', ')})`, ...indexes];
  }

  private insert(t: number, number: number): string {
    const table = this.tables[t];
    const row = table.rows[number - 1];
    const cells = [
      [this.keyColumns(t, 'id'), this.keyOf(t, number)], ['number', number], ['email', `'user${number}@a'`],
      ...table.types.map((type, c) => [`c${c}`,
        [...this.type(type).slice(1), 'null'][row.values[c] % this.type(type).length]]),
      ...table.parents.flatMap((parent, p) => {
        const [, id] = this.parentOf(t, row, p) ?? [];
        return id === undefined ? [] : [[this.keyColumns(parent, `p${p}`), this.keyOf(parent, id)]];
      }),
    ];
    const [columns, values] = [0, 1].map((i) => cells.map((cell) => cell[i]));
    return `insert into ${this.name(t)} (${columns}) values (${values})`;
  }

  private trigger({ trigger, key }: Table, t: number): string[] {
    const set = this.isMysql ? 'set ' : '';
    const body = {
      none: '',
      counter: 'update counter set n = n + 1',
      audit: `insert into audit (t) values (${t})`,
      stamp: `${set}new.note = 'it''s new'`,
      renumber: key === 'serial' ? `${set}new.id = new.id + 1000` : `${set}new.number = new.number + 1000`,
    }[trigger];
    const when = trigger === 'audit' ? 'after' : 'before';
    const start = `create trigger trigger${t} ${when} insert on ${this.name(t)} for each row`;
    return body === '' ? [] : this.isMysql ? [`${start} ${body}`] : [
      `create function f${t}() returns trigger language plpgsql as $$begin ${body}; return new; end$$`,
      `${start} execute function f${t}()`,
    ];
  }

  private parentOf(t: number, row: Table['rows'][number], p: number): [table: number, id: number] | undefined {
    const parent = this.tables[t].parents[p] % this.tables.length;
    return row.parents[p] === null ? undefined : [parent, row.parents[p]! % this.tables[parent].rows.length + 1];
  }

  private keyDefinition(t: number, name: string): string[] {
    const bytes = this.isMysql ? 'binary(2)' : 'bytea';
    const [int, text] = [['int'], ['varchar(30)']];
    const types = { serial: int, text, bytes: [bytes], composite: [...int, ...text], unique: int };
    return types[this.table(t).key].map((type, i) => `${name}${i || ''} ${type}`);
  }

  private keyColumns(t: number, name: string): string {
    return this.keyDefinition(t, name).map((column) => column.split(' ')[0]).join(', ');
  }

  private keyOf(t: number, id: number): string {
    const hex = `${id.toString(16).padStart(2, '0')}ff`;
    const bytes = this.isMysql ? `x'${hex}'` : `'\\x${hex}'`;
    const keys = { serial: id, text: `'ü''${id}'`, bytes, composite: `${id % 3}, 'k${id}'`, unique: id };
    return String(keys[this.table(t).key]);
  }

  private table(t: number): Table {
    return this.tables[t % this.tables.length];
  }

  private name(t: number): string {
    return `"Table ${t % this.tables.length}"`.replace(/"/g, this.isMysql ? '`' : '"');
  }

  private type(index: number): string[] {
    return COLUMN_TYPES[this.engine][index % COLUMN_TYPES[this.engine].length];
  }

  private serial(): string {
    return this.isMysql ? 'int auto_increment' : 'int generated by default as identity';
  }
}
