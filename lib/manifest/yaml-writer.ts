import { toYaml } from './yaml';

/** Names and paths that need no quotes: they start with two letters or a slash, so no parser takes them for a number or a date. */
const PLAIN = /^(?!(?:true|false|null|yes|no|on|off)$)(?:[a-z]{2}|\/)[\w./-]{0,250}$/i;

/**
 * Writes many objects as `toYaml` writes each of them, in a fraction of the time. `toYaml` decides how a string is quoted, once for each string,
 * because objects share most of their strings. This class only nests them. No value may be undefined: cdk8s removes these.
 */
export class YamlWriter {
  private readonly scalars = new Map<unknown, string>();
  private readonly keys = new Map<string, string>();

  public write(content: unknown): string {
    if (!isBlock(content)) {
      return toYaml(content);
    }
    const text = this.block(content, '');
    // a block scalar with trailing empty lines needs the document end marker
    return text.endsWith('\n') ? `${text}\n...\n` : `${text}\n`;
  }

  /** Returns the lines of a non-empty list or object. The first line isn't indented. */
  private block(content: object, indent: string): string {
    const inner = `${indent}  `;
    const lines = Array.isArray(content)
      ? content.map((item) => `- ${isBlock(item) ? this.block(item, inner) : this.scalar(item, indent)}`)
      : Object.entries(content).map(([key, value]) =>
          `${this.key(key, indent)}${isBlock(value) ? `\n${inner}${this.block(value, inner)}` : ` ${this.scalar(value, indent)}`}`);
    return lines.join(`\n${indent}`);
  }

  private key(key: string, indent: string): string {
    return indented(cached(this.keys, key, () => PLAIN.test(key) ? `${key}:` : toYaml({ [key]: 0 }).slice(0, -' 0\n'.length)), indent);
  }

  private scalar(value: unknown, indent: string): string {
    const make = () => typeof value === 'string' && PLAIN.test(value) ? value : toYaml([value, 0]).slice('- '.length, -'\n- 0\n'.length);
    return indented(cached(this.scalars, value, make), indent);
  }
}

function cached<K>(texts: Map<K, string>, key: K, make: () => string): string {
  const text = texts.get(key) ?? make();
  texts.set(key, text);
  return text;
}

function isBlock(value: unknown): value is object {
  return typeof value === 'object' && value !== null && Object.keys(value).length > 0;
}

function indented(text: string, indent: string): string {
  return indent !== '' && text.includes('\n') ? text.replace(/\n(?=[^\n])/g, `\n${indent}`) : text;
}
