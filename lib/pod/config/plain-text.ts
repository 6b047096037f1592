import { Check, attempt, quote } from '../../core';

/** Names of secrets: `DB_PASSWORD`, `apiToken`, `--db-password`. Only the last word counts, so `PASSWORD_FILE` doesn't match. */
const SECRET = /(PASSWORDS?|(^|_)(PASSWD|PASS|PWD|PASSPHRASE|SECRETS?|TOKENS?|CREDENTIALS?|(API|PRIVATE|ACCESS|ACCOUNT|SECRET|ENCRYPTION|SIGNING|MASTER)_?KEYS?))$/;
/** Suffixes that are ignored: `SECRET_KEY_BASE`, `TOKEN_V2`. */
const SUFFIXES = /(_(BASE|VALUE)|_?V?\d+)+$/;
/** Names of quantities: `MAX_TOKENS`. */
const COUNT = /(^|_)(MAX|MIN|NUM|NUMBER_OF|COUNT_OF|TOTAL|LIMIT|BUDGET|CONTEXT|INPUT|OUTPUT|PROMPT|COMPLETION|N)_(\w+_)?(TOKENS?|SECRETS|PASSWORDS)$/;
const AMOUNT = /^\d[\d_]*([.,]\d+)?\s*([kKmMgG]|[kMG]i)?$/;
/** Values that aren't secrets: empty, a boolean, a file path, or a placeholder that a program or a shell expands. */
const HARMLESS = /^(\s*|true|false|yes|no|on|off|none|null|(file:(\/\/)?)?(\/[\w.@-]+)+|\$\w+|\$__\w+\{.*\}|\$\([^)]*\)|\$\{[^}]*\}|`[^`]*`|%\(\w+\)s|\{\{.*\}\}|\{[\w.-]+\}|<[\w .-]+>)$/i;
/**
 * References to a variable, a file or a secret store in the syntax of a program: a YAML tag, Symfony, ERB, Rails, Caddy,
 * LiteLLM, the webhook of Vault, templates, Perl, 1Password, vals, AWS, Google Cloud; and YAML's null.
 * A value without quotes ends before a space or a closing bracket.
 */
const REFERENCE = new RegExp(`^(${[
  '!(env|env_var|secret|file|include)', '%env\\([\\w:]+(\\)%)?', '(get)?env\\([\'"]?\\w*[\'"]?\\)?', '<%=(.*%>)?', 'ENV(\\[|\\.fetch\\().*',
  '\\{(\\$|env[.:]|file[.:])[\\w./-]+\\}?', '(os\\.environ/|process\\.env\\.|env:(//)?)[A-Z_]\\w*', 'vault:[\\w/.-]+#\\w+',
  '\\{\\{-?([.$][\\w.]+|(get)?env)?', '\\$ENV\\{\\w+\\}?', '(op|sm|ref\\+\\w+)://[\\w/.#-]+', 'arn:aws[\\w-]*:(secretsmanager|ssm):[\\w:/.-]+',
  'projects/[\\w-]+/secrets/[\\w/-]+', '~',
].join('|')})$`, 'i');
const PASSWORD_IN_URL = /:\/\/[^/\s:@]*:([^/?#\s@]+)@/;
const VALUE = '(\'[^\']*\'|"[^"]*"|\\$\\([^)]*\\)|\\$(?:__\\w+)?\\{[^}]*\\}|`[^`]*`|[^\\s;&\'",)\\]}]*)';
/** The start of an inline map, or of a list of maps. It isn't a value: its keys are checked themselves. */
const MAP = /\s*(?:\[\s*)?\{\s*(?:\}|["']?[@$!]?[\w.-]+["']?\s*[:=])/.source;
/** The space before a value. A value is on the next line only if that line is indented, and is neither a key nor an item of a list. */
const GAP = /[ \t]*(?:\r?\n[ \t]+(?![\s[-]|\S+[ \t]*(?::\s|=[^=\r\n])))?/.source;
/** A line that is a comment. */
const COMMENT = /^[ \t]*(#|;|\/\/(?![\w.-]+[:/]\S)).*$/gm;
/** A comment after a value, in a line without quotes. */
const TRAILING_COMMENT = /^([^\n"'#]*[^\s"'#=])[ \t]+# .*$/gm;
/** A sentence, or a word without digits. */
const LABEL = /\s|[^ -~]|^\D*$/;
/** Files of translations, by their directory or their name. Keys such as `password` are labels there. */
const TRANSLATIONS = /\/(i18n|l10n|locales?|_locales|langs?|languages|translations?)\/|\/(messages|strings|translations?)([._-][a-z]{2}([_-][A-Z]{2})?)?\.\w+$|[/.](en|de|fr|pt|nl|pl|ru|ja|ko|zh|[a-z]{2}[_-][A-Z]{2})\.(json|ya?ml|toml)$/;
/** `name=value` anywhere in a string: in a URL's query, libpq's `host=db password=…`, a shell's assignment; `name: value`, as in JSON and headers. */
const ASSIGNMENT = new RegExp(`(?:^|[\\s;&?#/'",([{])-{0,2}([A-Za-z_][\\w.-]*)(?:[ \\t]*=|["']\\s*:|:(?=\\s))(?!${MAP})${GAP}${VALUE}`, 'g');
/** `--name value` in a shell command. */
const OPTION_IN_TEXT = new RegExp(`(?:^|\\s)--?([A-Za-z][\\w.-]*)[ \\t]+(?!-)${VALUE}`, 'g');
const CREDENTIALS = /\b(Bearer|Basic)\s+([\w+/=.-]{6,})/;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
/** The token formats of GitHub, GitLab, Slack, AWS, Stripe, Google, npm, SendGrid, DigitalOcean, Vault; JSON web tokens. */
const TOKEN = new RegExp([
  'gh[oprsu]_[A-Za-z0-9]{36}', 'github_pat_\\w{22,}', 'glpat-[\\w-]{20}', 'xox[abeprs]-[\\w-]{10,}', 'hooks\\.slack\\.com/services/\\w+/\\w+/\\w+', '(AKIA|ASIA)[A-Z0-9]{16}\\b',
  '[rs]k_(live|test)_\\w{16,}', 'AIza[\\w-]{35}', 'npm_[A-Za-z0-9]{36}', 'SG\\.[\\w-]{16,}\\.[\\w-]{16,}', 'do[opr]_v1_[0-9a-f]{64}', 'hvs\\.[\\w-]{20,}',
  'eyJ[\\w-]{8,}\\.eyJ[\\w-]{8,}\\.[\\w-]{8,}',
].map((form) => `\\b${form}`).join('|'));
/** Short options that take a password: `curl -u name:password`, `mysql -ppassword`, `redis-cli -a password`. */
const LOGINS = [
  /\bcurl\b(?:\\\n|[^|;&\n])*?\s(?:-[a-zA-Z]*[uU]\s*|--(?:proxy-)?user[=\s]+)['"]?[^\s:'"]+:([^\s'"]+)/,
  /\b(?:mysql\w*|mariadb[\w-]*)\b(?:\\\n|[^|;&\n])*?\s-p['"]?([^\s'"]+)/,
  /\b(?:(?:redis|valkey)-cli\b(?:\\\n|[^|;&\n])*?\s-a|sshpass\s+-p|mongo(?:sh)?\b(?:\\\n|[^|;&\n])*?\s-p)\s*['"]?([^\s'"-][^\s'"]*)/,
];
/** One pass each, with which most strings are skipped. */
const ANY_LOGIN = new RegExp(LOGINS.map(({ source }) => source).join('|'));
const ANY_CREDENTIALS = new RegExp([PASSWORD_IN_URL, CREDENTIALS, PRIVATE_KEY, TOKEN, ANY_LOGIN].map(({ source }) => source).join('|'));
/** An option whose value is the next argument. */
const OPTION = /^--?([A-Za-z][\w.-]*)$/;
/** Configuration files. In source code, `name=value` rarely assigns a literal secret. */
const SETTINGS = /\.(env|ini|conf|cfg|cnf|properties|ya?ml|json|toml)$/i;

/** A part of every name that `SECRET` matches: strings without it are skipped. */
const HINT = /pass|pwd|secret|token|credential|key/i;

/** Captures the whole name around such a part. Only a text with the name of a secret is searched for assignments. */
const NAME_WITH_HINT = new RegExp(`(?:${HINT.source})[\\w.-]*(?<=([\\w.-]+))`, 'gi');

/** Names that look like those of secrets, and the reason why each holds none. */
export interface NoSecrets {
  readonly [name: string]: string;
}

/**
 * Rejects plain-text secrets in variables, arguments, probes and files. `noSecrets` lists the false positives by name, with a reason.
 */
export class PlainText {
  /** For the remaining checks after `noSecrets` was rejected: its names stay exempt, so that no error suggests adding them again. */
  public static withoutReasons(check: Check, noSecrets: NoSecrets = {}): PlainText {
    return new PlainText(check, Object.fromEntries(Object.keys(noSecrets).map((name) => [name, 'unchecked'])));
  }

  private readonly unused: Set<string>;

  /** `hint`: the end of the error messages. */
  public constructor(private readonly check: Check, private readonly noSecrets: NoSecrets, private readonly hint = WAY_OUT) {
    check.map('noSecrets', noSecrets);
    for (const [name, reason] of Object.entries(noSecrets)) {
      check.string(`noSecrets: ${name}`, reason);
      check.that(reason.trim() !== '', `noSecrets: ${name} has no reason, got ${quote(reason)}: explain why it isn't a secret`);
    }
    this.unused = new Set(Object.keys(noSecrets));
  }

  /** Checks environment variables with literal values. */
  public variables(prop: string, env: { [name: string]: string }): void {
    this.check.map(prop, env);
    this.check.each(Object.entries(env), ([name, value]) => {
      this.check.variableName(prop, name);
      this.named(prop, name, value);
    });
  }

  /** Checks a value and its name. */
  public named(prop: string, name: string, value: string): void {
    this.check.string(`${prop}: ${name}`, value);
    if (!this.isExempt(name)) {
      this.check.that(!isSecret(name, value), `${prop}: ${name} looks like a secret, and ${this.hint}`);
      this.text(`${prop}: ${name}`, name, value);
    }
  }

  /** Checks a command line. `name`: its key in `noSecrets`. `before`: the command that precedes these arguments. */
  public command(what: string, name: string, command: string[], before: string[] = []): void {
    command.forEach((argument, i) => {
      const option = i === 0 ? undefined : OPTION.exec(command[i - 1])?.[1];
      if (option !== undefined && !argument.startsWith('-') && !this.isExempt(option)) {
        this.check.that(!isSecret(option, argument), `${what}: the value of ${command[i - 1]} looks like a secret, and ${this.hint}`);
      }
      this.text(what, name, argument);
    });
    this.logins(what, name, [...before, ...command].join(' '));
  }

  /** Checks a file. `what`: its name in error messages, which ends with its path. */
  public file(what: string, text: string): void {
    const { isValid, get } = attempt(() => this.content(what, text));
    if (!this.isExemptFile(what) && !isValid) {
      get();
    }
  }

  /** Checks a string. `name`: its key in `noSecrets`. */
  public text(what: string, name: string, text: string): void {
    this.credentials(what, name, text);
    this.assignments(what, text);
  }

  /** Rejects unused entries of `noSecrets`: they would hide a secret that is added later with that name. */
  public done(): void {
    const [name] = this.unused;
    this.check.that(name === undefined, `noSecrets: nothing called ${quote(name)} looks like a secret: leave it out`);
  }

  private content(what: string, text: string): void {
    const active = ['#', ';', '//'].some((mark) => text.includes(mark)) ? text.replace(COMMENT, '').replace(TRAILING_COMMENT, '$1') : text;
    const isTranslation = TRANSLATIONS.test(what);
    this.credentials(what, what, isTranslation ? active.replace(/\b(Basic|Bearer) [A-Z]?[a-z]+\b/g, '') : active);
    // comments have examples of passwords, but a key or a token in them is real
    this.check.that((active === text && !isTranslation) || (!PRIVATE_KEY.test(text) && !TOKEN.test(text)),
      `${what} has credentials in it, which ${this.hint}`);
    if (SETTINGS.test(what)) {
      this.assignments(what, active, isTranslation);
    }
  }

  /** Whether `noSecrets` has the path of the file, or of a directory that contains it. */
  private isExemptFile(what: string): boolean {
    const path = `${what.slice(what.indexOf('/'))}/`;
    return Object.keys(this.noSecrets).filter((name) => (name === what || (name !== '' && path.startsWith(`${name}/`))) && this.isExempt(name)).length > 0;
  }

  private credentials(what: string, name: string, text: string): void {
    if (!ANY_CREDENTIALS.test(text)) {
      return;
    }
    const [, password] = PASSWORD_IN_URL.exec(text) ?? [];
    this.check.that(password === undefined || HARMLESS.test(password) || this.isExempt(name), `${what} has a password in it, which ${this.hint}`);
    this.check.that(![CREDENTIALS, PRIVATE_KEY, TOKEN].some((pattern) => pattern.test(text)) || this.isExempt(name), `${what} has credentials in it, which ${this.hint}`);
    this.logins(what, name, text);
  }

  private assignments(what: string, text: string, isTranslation = false): void {
    if (!HINT.test(text) || ![...text.matchAll(NAME_WITH_HINT)].some(([, name]) => isSecretName(name.replace(/^--?/, '')))) {
      return;
    }
    for (const [, given, value] of [...text.matchAll(ASSIGNMENT), ...text.matchAll(OPTION_IN_TEXT)]) {
      if (isSecret(given, value.replace(/^(['"])(.*)\1$/, '$2')) && !(isTranslation && LABEL.test(value)) && !this.isExempt(given)) {
        throw this.check.error(`${what} sets ${given}, which looks like a secret and ${this.hint}`);
      }
    }
  }

  /** `text`: a command line, or a string that may contain one. */
  private logins(what: string, name: string, text: string): void {
    const hasPassword = ANY_LOGIN.test(text) && LOGINS.some((login) => !HARMLESS.test(login.exec(text)?.[1] ?? ''));
    this.check.that(!hasPassword || this.isExempt(name), `${what} gives a program a password, which ${this.hint}`);
  }

  private isExempt(name: string): boolean {
    const isKnown = Object.keys(this.noSecrets).includes(name);
    this.unused.delete(name);
    return isKnown;
  }
}

const WAY_OUT = 'would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets';

function isSecret(name: string, value: string): boolean {
  return HINT.test(name) && isSecretName(name) && !HARMLESS.test(value) && !REFERENCE.test(value)
    && !(COUNT.test(wordsOf(name)) && AMOUNT.test(value));
}

function isSecretName(name: string): boolean {
  return SECRET.test(wordsOf(name).replace(SUFFIXES, ''));
}

function wordsOf(name: string): string {
  return name.replace(/([a-z\d])([A-Z])/g, '$1_$2').replace(/[-.]/g, '_').toUpperCase();
}
