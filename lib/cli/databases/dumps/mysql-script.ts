import { InputError } from '../../terminal';
import type { LoadHarm } from './load-guard';
import { LONG_NUMBER, destructiveWordOf, hasRoundedNumber } from './mysql-harms';
import { removeDefiner, removeQualifiers, replaceCollations } from './mysql-names';
import { MysqlSplitter, Part } from './mysql-splitter';
import { MysqlTables } from './mysql-tables';
import { Token, erase, textOf, tokensOf } from './mysql-tokens';

/** The line of the client's output before the last commit. */
export const COMMITTING = 'cdk8s-patterns: committing';
/** The last line of the client's output, if it has run all statements. The digest of the input follows. */
export const LOADED = 'cdk8s-patterns: loaded';
const HEADER = /^-- (MySQL|MariaDB) dump /;
const TRAILER = /^-- Dump completed/;
const SOURCE = /^-- Host: .* Database: (\S+)/;
const ROWS = /^(?:INSERT|REPLACE) +(?:IGNORE +)?INTO +(?:`([^`]+)`|(\w+))\s*(?:\([^()]*\)\s*)?VALUES/i;
/** Rows with these words are looked at closely, because they may overwrite others. */
const OVERWRITING = /^REPLACE|\bUPDATE\b/i;
/** Far below the group's limit for a transaction, and enough that single rows don't each wait for the group. */
const TRANSACTION_BYTES = 256 * 1024;
/** A statement is recognised by this many tokens. */
const HEAD_TOKENS = 16;
const AUTOCOMMIT = '(@ @ (SESSION \\. )?|SESSION |@ OLD_)?AUTOCOMMIT = (@ )*\\w+';
/** The statements that are left out, by the name under which they are reported. */
const LEFT_OUT: [kind: string, head: RegExp][] = [
  ['replication settings', /^(SET (@ @ GLOBAL \.|GLOBAL) GTID_(PURGED|SLAVE_POS)|CHANGE (MASTER|REPLICATION)) /],
  ['users and grants', /^((CREATE|ALTER|DROP) (USER|ROLE)|GRANT|REVOKE|FLUSH PRIVILEGES) /],
  ['', /^(SET (@ @ SESSION \. )?SQL_LOG_BIN|SET @ MYSQLDUMP_TEMP_LOG_BIN|(CREATE|DROP) (DATABASE|SCHEMA)|USE) /],
  // the load has its own transactions
  ['', /^(START TRANSACTION|BEGIN|COMMIT|(UN)?LOCK TABLES?|ALTER TABLE .* (DIS|EN)ABLE KEYS) /],
  ['', new RegExp(`^SET ${AUTOCOMMIT}( , ${AUTOCOMMIT})? $`)],
];
/** The statements that a rollback undoes. */
const TRANSACTIONAL = /^(INSERT|REPLACE|UPDATE|DELETE|SELECT|WITH|DO|SHOW|SET(?!.* AUTOCOMMIT )|\w+ TEMPORARY) /;

/** Adapts a dump or a script of any server to the owner of a database in a group. Each statement stays in its line. */
export class MysqlScript {
  /** Whether a statement commits by itself, as each change of the schema does. */
  public commits = false;
  /** Whether it lets the server change a value that doesn't fit, instead of failing. */
  public isLenient = false;
  private readonly withJson = new Set<string>();
  private readonly leftOut = new Set<string>();
  private readonly changes = new Set<string>();
  private readonly tables = new MysqlTables(this.changes);
  private readonly splitter = new MysqlSplitter();
  /** The names by which the input may call its database. */
  private readonly names: Set<string>;
  private used?: string;
  private state: 'script' | 'dump' | 'complete' = 'script';
  private hasStatements = false;
  private uncommitted = 0;

  /** `isInPlace`: whether it runs among the app's tables, as one transaction. `found` may throw. */
  constructor(
    private readonly database: string, private readonly isInPlace: boolean,
    private readonly found: (harm: LoadHarm, detail?: string) => void = () => {},
  ) {
    this.names = new Set([database]);
  }

  /** Returns what takes the place of whole lines. */
  public adapt(lines: string): string {
    let adapted = '';
    for (const part of this.splitter.split(lines)) {
      adapted += this.part(part);
    }
    return adapted;
  }

  /** Returns the statements that end the load. Throws if the input is cut short. */
  public end(digest: string): string {
    if (this.state === 'dump') {
      throw new InputError('the dump is cut short: it lacks the last line of its program, -- Dump completed');
    }
    const text = this.splitter.end();
    const last = text === undefined ? '' : this.part({ kind: 'statement', text });
    if (!this.hasStatements && this.state === 'script') {
      throw new InputError('the input has no statement: check the command that wrote it');
    }
    if (this.state !== 'complete') {
      this.found('unproven-input');
    }
    return `${last}\nDELIMITER ;\nSELECT '${COMMITTING}';\nCOMMIT;\nSELECT '${LOADED} ${digest}';\n`;
  }

  /** What the user should know after the load. */
  public get notes(): string[] {
    const list = (start: string, items: Set<string>): string[] => items.size === 0 ? []
      : [Buffer.from(`${start} ${[...items].sort().join(', ')}`, 'latin1').toString()];
    return [
      ...list('left out:', this.leftOut),
      ...list('changed for MySQL:', this.changes),
      ...list('added the invisible key my_row_id, which replication needs, to', this.tables.keyless),
      ...this.state === 'complete' ? []
        : ['warning: the input doesn\'t end like a dump of mysqldump, so the load can\'t know that it is whole'],
    ];
  }

  private part({ kind, text }: Part): string {
    if (kind === 'command') {
      return text;
    }
    if (kind === 'gap') {
      this.state = HEADER.test(text) ? 'dump' : TRAILER.test(text) ? 'complete' : this.state;
      this.names.add(SOURCE.exec(text)?.[1] ?? this.database);
      return breaksOf(text);
    }
    this.state = this.state === 'complete' && text !== '' ? 'script' : this.state;
    const [, quoted, table = quoted] = ROWS.exec(text) ?? [];
    this.isLenient ||= /^\w+\s+IGNORE\b/i.test(text);
    if (table !== undefined) {
      this.checkRows(table, text);
    }
    const adapted = table !== undefined && !this.tables.hasGenerated(table) ? text : this.statement(text);
    if (adapted === undefined) {
      return breaksOf(text);
    }
    this.hasStatements = true;
    this.uncommitted += table === undefined ? TRANSACTION_BYTES : text.length;
    const { delimiter } = this.splitter;
    if (this.isInPlace || this.uncommitted < TRANSACTION_BYTES) {
      return adapted + delimiter;
    }
    this.uncommitted = 0;
    return `${adapted}${delimiter}COMMIT${delimiter}`;
  }

  /** Returns nothing for a statement that is left out. */
  private statement(text: string): string | undefined {
    const tokens = tokensOf(text, this.splitter.hasEscapes);
    const head = tokens.slice(0, HEAD_TOKENS).map(({ word }) => word).join(' ');
    this.check(head, tokens);
    const [kind] = LEFT_OUT.find(([, pattern]) => pattern.test(head)) ?? [];
    if (kind) {
      this.leftOut.add(kind);
    }
    if (kind !== undefined || head === '') {
      return undefined;
    }
    this.commits ||= !TRANSACTIONAL.test(head);
    this.checkDestruction(tokens);
    if (/^SET .*SQL_MODE = /.test(head)) {
      this.isLenient = true;
      this.splitter.hasEscapes = !/NO_BACKSLASH_ESCAPES/i.test(text);
      // MySQL 8 has removed this mode
      return text.replace(/NO_AUTO_CREATE_USER,|,?NO_AUTO_CREATE_USER/i, '');
    }
    if (removeDefiner(tokens)) {
      this.leftOut.add('definers');
    }
    if (/^ALTER (DATABASE|SCHEMA) (?!(DEFAULT|CHARACTER|CHARSET|COLLATE) )/.test(head)) {
      erase([tokens[2]]);
    }
    removeQualifiers(tokens, this.names);
    replaceCollations(tokens, this.changes);
    this.adaptTable(head, tokens);
    return textOf(tokens);
  }

  private adaptTable(head: string, tokens: Token[]): void {
    const [start] = /^(CREATE TABLE (IF NOT EXISTS )?|ALTER TABLE |(INSERT|REPLACE) (IGNORE )?INTO )/.exec(head) ?? [];
    const first = (start ?? '').split(' ').length - 1;
    const table = tokens[first + 1]?.word === '.' ? first + 2 : first;
    if (start === undefined || tokens[table + 1] === undefined) {
      return;
    }
    if (start.startsWith('ALTER')) {
      this.tables.alter(tokens, table);
    } else if (!start.startsWith('CREATE')) {
      this.tables.insert(tokens, table);
    } else if (tokens[table + 1].word === '(' && tokens[0].space === '') {
      // in a comment, it is the placeholder of a view
      this.tables.create(tokens, table + 1);
      if (tokens.some(({ word }) => word === 'JSON')) {
        this.withJson.add(tokens[table].name);
      }
    }
  }

  /** Most rows are passed on without their tokens, which are slow to find. */
  private checkRows(table: string, text: string): void {
    const tokens = (): Token[] => tokensOf(text, this.splitter.hasEscapes);
    if (this.isInPlace && OVERWRITING.test(text)) {
      this.checkDestruction(tokens());
    }
    const isRounded = (token: Token): boolean => token.word === '\'' && hasRoundedNumber(token.text);
    if (this.withJson.has(table) && LONG_NUMBER.test(text) && tokens().some(isRounded)) {
      this.found('changed-values', `as it rounds a number inside of JSON in ${table} to a DOUBLE`);
    }
  }

  private checkDestruction(tokens: Token[]): void {
    const word = destructiveWordOf(tokens);
    if (word !== undefined) {
      this.found('destructive-script', word);
    }
  }

  private check(head: string, tokens: Token[]): void {
    if (/^(ROLLBACK|SOURCE|\\) /.test(head)) {
      const what = head.startsWith('ROLLBACK') ? 'a ROLLBACK' : 'a command of the client, such as SOURCE';
      throw new InputError(`the input has ${what}, which a load doesn't run: remove it, or pipe the file into shell`);
    }
    const [start] = /^(USE |(CREATE|DROP) (DATABASE|SCHEMA) (IF (NOT )?EXISTS )?)/.exec(head) ?? [];
    const name = start && tokens[start.split(' ').length - 1].name;
    if (!name) {
      return;
    }
    if (this.isInPlace && (name !== this.database || start.startsWith('DROP'))) {
      throw new InputError(`the script selects, creates or drops the database ${name}: remove that statement `
        + `to run it in ${this.database}, or add --replace to drop all tables first`);
    }
    if (start === 'USE ' && ((this.used ??= name) !== name || tokens.length > 3)) {
      throw new InputError(tokens.length > 3 ? `the input has no semicolon after USE ${name}: add one`
        : 'the dump has several databases: dump only one');
    }
    this.names.add(name);
  }
}

function breaksOf(text: string): string {
  return text.replace(/[^\n]+/g, '');
}
