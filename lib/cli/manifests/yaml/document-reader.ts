import { isMap } from '../../../analysis/objects';
import { MAX_DEPTH, MAX_VALUES, tooDeep, tooMany } from '../limits';
import { Cursor, ParseError, SPACES } from './cursor';
import { blockScalar, plainScalar, quotedScalar } from './scalars';
import { STANDARD_TAGS, keyOf, resolvePlain, resolveTagged } from './values';

const NAME = new RegExp(`[&*]([\\w-]+)(?=[${SPACES}?:,\\]}%@\`])`, 'y');
const URI = '(?:[-\\w;/?:@&=+$,.!~*\'()[\\]]|%[\\da-fA-F]{2}){1,999}';
const TAG = new RegExp(`!(?:<(${URI})>|!(${URI})|(?![\\w-]*!)(?:${URI})?)(?=[${SPACES}])`, 'y');
const BLANKS = /[ \t]*/y;
const DIRECTIVE = /%(YAML[ \t]+\d+\.\d+|TAG[ \t]+!).*/y;
/** The characters from the start of a key without `?` to its colon. */
const MAX_KEY_LENGTH = 1024;
/** The depth of the objects in a `List`. */
const ITEM_DEPTH = 3;
const INVALID_KEY = 'a key must be a string, a number or a boolean';

/** The anchor and the tag before a value. */
interface Properties {
  anchor?: Node;
  name?: string;
  tag?: string;
}

interface Node {
  /** Undefined until the value of an anchor has been read. */
  value?: unknown;
  /** Whether it is the key `<<`. */
  readonly merges?: boolean;
  readonly isAlias?: boolean;
}

type YamlMap = { [key: string]: unknown };

/**
 * Reads one YAML document as kubectl does. No package for Node.js does that: kubectl has the syntax of YAML 1.1, and
 * accepts more than its specification, such as brackets and quoted lines with any indentation. Aliases share their value,
 * and a map with an invalid key has a `ParseError` as a value.
 */
export class DocumentReader {
  /** The first lines of the maps that may be the items of a `List`. */
  public readonly itemLines: number[] = [];
  private readonly anchors = new Map<string, Node>();
  private depth = 0;
  private values = 0;

  constructor(private readonly cursor: Cursor, private readonly place: string) {}

  /** Returns the value, its line, and the line from which kubectl ignores the rest of the text. */
  public read(): { value: unknown; line: number; ignoredLine?: number } {
    const { cursor } = this;
    cursor.skip();
    if (cursor.isAtEnd() && cursor.take(/---/y)) {
      cursor.startsBlock = false;
      cursor.skip();
    } else if (cursor.next !== '' && this.endsBlock(0)) {
      cursor.fail('a directive or ... precedes the document');
    }
    const [{ line }, value] = [{ ...cursor }, jsonOf(this.blockNode(-1))];
    cursor.skip();
    while (cursor.next !== '' && this.endsBlock(0)) {
      cursor.take(cursor.next === '%' ? DIRECTIVE : /.../y);
      cursor.skip(true);
    }
    return { value, line, ignoredLine: cursor.next === '' ? undefined : cursor.line };
  }

  private endsBlock(indent: number): boolean {
    const { cursor } = this;
    return cursor.column < indent || cursor.isAtEnd() || (cursor.column === 0 && cursor.peek(DIRECTIVE) !== undefined);
  }

  /** Reads a value in a block with this indentation. In a map, the dashes of a list may have the same indentation. */
  private blockNode(indent: number, inMap = false): Node {
    const { cursor } = this;
    for (const properties: Properties = {}; ; this.property(properties)) {
      cursor.skip();
      const { column, next } = cursor;
      const isOfParent = column === indent && next !== '|' && next !== '>' && !(inMap && cursor.isAt('-'));
      if (this.endsBlock(indent) || isOfParent) {
        return this.scalar('', true, properties);
      }
      if (cursor.startsBlock && cursor.isAt('-')) {
        return this.collection(properties, () => this.blockList(column, column === indent));
      }
      const key = cursor.startsBlock ? this.simpleKey(indent) : undefined;
      if (key || (cursor.startsBlock && cursor.isAt('?'))) {
        return this.collection(properties, () => this.blockMap(column, key));
      }
      if (next === '|' || next === '>') {
        return this.scalar(blockScalar(cursor, indent), false, properties);
      }
      if (next !== '&' && next !== '!') {
        return this.inlineNode(indent, false, properties);
      }
    }
  }

  private blockList(indent: number, sharesIndent: boolean): unknown[] {
    const { cursor } = this;
    const list = [];
    while (!this.endsBlock(indent) && !(sharesIndent && !cursor.isAt('-'))) {
      if (cursor.column > indent || !cursor.startsBlock || !cursor.isAt('-')) {
        cursor.fail('an item of the list with the same indentation is expected');
      }
      cursor.offset += 1;
      list.push(jsonOf(this.blockNode(indent)));
      cursor.skip();
    }
    return list;
  }

  private blockMap(indent: number, first: Node | undefined): YamlMap {
    const { cursor } = this;
    const map = this.newMap();
    const follows = (indicator: string) => cursor.startsBlock && cursor.column === indent && cursor.isAt(indicator);
    const behindIndicator = () => {
      cursor.offset += 1;
      const node = this.blockNode(indent, true);
      cursor.skip();
      return node;
    };
    for (let known = first; known || !this.endsBlock(indent); known = undefined) {
      const { line } = cursor;
      if (!known && follows('?')) {
        this.add(map, behindIndicator(), follows(':') ? behindIndicator() : { value: null }, line);
      } else {
        const key = known ?? (cursor.startsBlock && cursor.column === indent ? this.simpleKey(indent) : undefined);
        this.add(map, key ?? cursor.fail('a key with the same indentation is expected'), behindIndicator(), line);
      }
    }
    return map;
  }

  /** Reads a key without `?` up to its colon, which is on the same line. Doesn't move if there is none. */
  private simpleKey(indent: number): Node | undefined {
    const { cursor } = this;
    const { offset, line, lineStart } = cursor;
    const properties: Properties = {};
    while (cursor.next === '&' || cursor.next === '!') {
      this.property(properties, false);
      cursor.take(BLANKS);
    }
    const isQuoted = cursor.next === '"' || cursor.next === '\'';
    const alias = cursor.next === '*' && cursor.offset === offset ? this.alias() : undefined;
    const text = isQuoted ? quotedScalar(cursor) : !alias && this.startsPlain(false) ? plainScalar(cursor, indent, false) : '';
    cursor.take(BLANKS);
    if (cursor.isAt(':') && cursor.offset > offset && this.isNear(offset, line)) {
      cursor.startsBlock = false;
      this.declare(properties);
      return alias ?? this.scalar(text, !isQuoted, properties);
    }
    Object.assign(cursor, { offset, line, lineStart, startsBlock: true });
    return undefined;
  }

  private isNear(offset: number, line: number): boolean {
    return this.cursor.line === line && this.cursor.offset - offset <= MAX_KEY_LENGTH;
  }

  private startsPlain(inFlow: boolean): boolean {
    const { cursor, cursor: { next } } = this;
    return next === '-' || (!inFlow && (next === '?' || next === ':'))
      ? !cursor.isAt(next)
      : !'?:,[]{}#&*!|>\'"%@`\n\u2028\u2029'.includes(next);
  }

  /** Reads a value that has the same form in a block and between brackets. */
  private inlineNode(indent: number, inFlow: boolean, properties: Properties): Node {
    const { cursor, cursor: { next } } = this;
    const hasProperties = properties.name !== undefined || properties.tag !== undefined;
    if (next === '[' || next === '{') {
      return this.collection(properties, () => next === '[' ? this.flowList(indent) : this.flowMap(indent));
    }
    if (next === '"' || next === '\'') {
      return this.scalar(quotedScalar(cursor), false, properties);
    }
    if (this.startsPlain(inFlow)) {
      return this.scalar(plainScalar(cursor, indent, inFlow), true, properties);
    }
    if (hasProperties && (inFlow || ',]}*'.includes(next))) {
      return this.scalar('', true, properties);
    }
    return next === '*' ? this.alias() : cursor.fail('a value with this first character needs quotes');
  }

  private flowNode(indent: number): Node {
    const properties: Properties = {};
    for (let next = this.nextInFlow(); next === '&' || next === '!'; next = this.nextInFlow()) {
      this.property(properties);
    }
    return this.inlineNode(indent, true, properties);
  }

  private nextInFlow(): string {
    this.cursor.skip(true);
    return this.cursor.isAtEnd() ? this.cursor.fail('a bracket isn\'t closed', this.cursor.line - 1) : this.cursor.next;
  }

  private flowList(indent: number): unknown[] {
    const list: unknown[] = [];
    this.flowEntries(indent, ']', (key, value, line) =>
      list.push(value ? this.add(Object.create(null), key, value, line) : jsonOf(key)));
    return list;
  }

  private flowMap(indent: number): YamlMap {
    const map = this.newMap();
    this.flowEntries(indent, '}', (key, value, line) => this.add(map, key, value ?? { value: null }, line));
    return map;
  }

  /** Reads what is between two brackets. An entry without `?` and `:` has no value. */
  private flowEntries(indent: number, closing: string, onEntry: (key: Node, value: Node | undefined, line: number) => void): void {
    const { cursor } = this;
    const takes = (indicator: string) => this.nextInFlow() === indicator && ++cursor.offset > 0;
    const endsEntry = () => this.nextInFlow() === ',' || cursor.next === closing;
    cursor.offset += 1;
    while (!takes(closing)) {
      const { offset, line } = cursor;
      const [isExplicit, key] = [takes('?'), this.flowNode(indent)];
      const hasColon = this.nextInFlow() === ':' && (isExplicit || this.isNear(offset, line)) && takes(':');
      onEntry(key, hasColon && !endsEntry() ? this.flowNode(indent) : hasColon || isExplicit ? { value: null } : undefined, line);
      if (!endsEntry()) {
        cursor.fail(`a comma or ${closing} is expected`);
      }
      takes(',');
    }
    cursor.startsBlock = false;
  }

  private property(properties: Properties, declares = true): void {
    const { cursor } = this;
    if (cursor.next === '&') {
      const name = cursor.take(NAME)?.[1];
      properties.name = name !== undefined && properties.name === undefined ? name : cursor.fail('invalid anchor');
    } else {
      const [whole, verbatim, standard] = (properties.tag === undefined && cursor.take(TAG)) || cursor.fail('invalid tag');
      properties.tag = verbatim ?? (standard ? STANDARD_TAGS + standard : whole);
    }
    cursor.startsBlock = false;
    if (declares) {
      this.declare(properties);
    }
  }

  private declare(properties: Properties): void {
    if (properties.name !== undefined && !properties.anchor) {
      this.anchors.set(properties.name, properties.anchor = {});
    }
  }

  private alias(): Node {
    const { value } = this.anchors.get(this.cursor.take(NAME)?.[1] ?? '') ?? this.cursor.fail('unidentified alias');
    if (value === undefined) {
      throw tooDeep(this.place);
    }
    this.cursor.startsBlock = false;
    return { value: this.counted(value, {}), isAlias: true };
  }

  private scalar(text: string, isPlain: boolean, properties: Properties): Node {
    const { tag } = properties;
    const value = tag !== undefined ? resolveTagged(text, tag) : isPlain ? resolvePlain(text) : text;
    return {
      value: this.counted(value === undefined ? this.cursor.fail('a value doesn\'t match its tag') : value, properties),
      merges: text === '<<' && (tag === undefined ? isPlain : tag === '!' || tag === `${STANDARD_TAGS}merge`),
    };
  }

  private collection(properties: Properties, read: () => unknown): Node {
    if (++this.depth > MAX_DEPTH) {
      throw tooDeep(this.place);
    }
    const value = this.counted(read(), properties);
    this.depth -= 1;
    return { value };
  }

  private counted(value: unknown, { anchor }: Properties): unknown {
    if (++this.values > MAX_VALUES) {
      throw tooMany(this.place);
    }
    return anchor ? anchor.value = value : value;
  }

  /** Without a prototype, `__proto__` is a key like any other. */
  private newMap(): YamlMap {
    if (this.depth === ITEM_DEPTH) {
      this.itemLines.push(this.cursor.line);
    }
    return Object.create(null);
  }

  /** The last of two equal keys counts. Unlike in the specification, `<<` also overrides the keys before it. */
  private add(map: YamlMap, key: Node, node: Node, line: number): YamlMap {
    if (!key.merges) {
      const name = keyOf(key.value);
      if (Array.isArray(key.value) || isMap(key.value)) {
        this.cursor.fail(INVALID_KEY, line);
      }
      // for a scalar, it is thrown later, unless an equal key replaces this map
      map[name ?? '\0'] = name === undefined ? new ParseError(INVALID_KEY, line) : jsonOf(node);
      return map;
    }
    for (const source of Array.isArray(node.value) && !node.isAlias ? [...node.value].reverse() : [node.value]) {
      Object.entries(isMap(source) ? source : this.cursor.fail('<< needs a map, or a list of maps', line)).forEach(([name, value]) => {
        map[name] = this.counted(value, {});
      });
    }
    return map;
  }
}

const jsonOf = ({ value }: Node): unknown => typeof value === 'bigint' ? Number(value) : value;
