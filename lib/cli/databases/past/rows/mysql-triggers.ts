// MySQL has no setting that turns triggers off for a session. So a script puts a condition on a variable of its session
// around each body, and removes it at its end. For the app, a trigger works the same with the condition, also if the
// script is interrupted.
import { InputError } from '../../../terminal';
import type { SqlClient } from './dialect';
import { DELIMITER, identifier, literal } from './mysql-syntax';
import type { Plan } from './plan';

/** The triggers don't fire in a session that has set it. */
export const WITHOUT_TRIGGERS = '@cdk8s_without_triggers';
const [IF, END_IF] = [`IF ${WITHOUT_TRIGGERS} IS NULL THEN\n`, '\n; END IF'];
const NAME = '`(?:[^`]|``)*`|"(?:[^"]|"")*"';
/** The values of SHOW CREATE TRIGGER. The statement can have tabs and line breaks. */
const SHOWN = new RegExp(`^[^\t]*\t([^\t]*)\t(CREATE DEFINER=.*? TRIGGER )(?:${NAME}|\\S+)`
  + `( \\w+ INSERT ON (?:${NAME}|\\S+) FOR EACH ROW )([^]*)\t(\\w+)\t(\\w+)\t\\w+\t[^\t]*$`);
/** The app's queries queue behind a waiting lock. */
const LOCK_SECONDS = { before: 1, after: 10 };

interface Trigger {
  readonly name: string;
  /** The settings with which it was created. */
  readonly settings: string;
  readonly body: string;
  create(name: string, body: string): string;
}

/** The statements around the rows of a script. */
export interface TriggerSwitch {
  readonly off: string;
  readonly on: string;
}

/** Returns the statements that add the conditions, and those that remove them. Each fails if a trigger has changed. */
export async function triggerSwitch({ targets }: Plan, live: SqlClient): Promise<TriggerSwitch> {
  const tables = targets.map((target) => target.live).filter(({ triggers }) => triggers.length > 0);
  if (tables.length === 0) {
    return { off: '', on: '' };
  }
  const triggers = await Promise.all(tables.flatMap((table) => table.triggers).map((name) => read(name, live)));
  const digest = `select sha2(group_concat(sha2(concat_ws(',', trigger_name, action_timing, action_statement), 256)
      order by binary event_object_table, action_timing, action_order), 256) from information_schema.triggers
    where trigger_schema = database() and event_manipulation = 'INSERT'
      and event_object_table in (${tables.map(({ names }) => literal(names[0])).join(', ')})`;
  const known = await live.query(`set group_concat_max_len = 1000000; ${digest}`);
  const replace = (seconds: number, statementsOf: (trigger: Trigger) => string[]): string => [
    `set lock_wait_timeout = ${seconds};`,
    `lock tables ${tables.map(({ quoted }) => `${quoted} write`).join(', ')};`,
    `delimiter ${DELIMITER}`,
    // the statements of one request run to their end without the client
    ...triggers.flatMap((trigger) => [trigger.settings, statementsOf(trigger).join('\n;\n')])
      .map((request) => `${request}\n${DELIMITER}`),
    'delimiter ;',
    'unlock tables;',
  ].join('\n');
  const recreate = (trigger: Trigger, body: string): string[] =>
    [`drop trigger ${identifier(trigger.name)}`, trigger.create(trigger.name, body)];
  const check = 'set group_concat_max_len = 1000000;\ncreate temporary table cdk8s_triggers (same bool primary key, '
    + 'constraint `the triggers have changed: write the script again` check (same = 1));\n'
    + `insert into cdk8s_triggers values ((${digest}) <=> ${literal(known)});\ndrop temporary table cdk8s_triggers;`;
  return {
    off: `${check}\n${replace(LOCK_SECONDS.before, (trigger) => {
      const body = `${IF}${trigger.body.replace(/[\s;]+$/, '')}${END_IF}`;
      // a body that the server no longer accepts fails before its trigger is dropped
      return [trigger.create('cdk8s_trial', body), 'drop trigger cdk8s_trial', ...recreate(trigger, body)];
    })}`,
    on: replace(LOCK_SECONDS.after, (trigger) => recreate(trigger, trigger.body)),
  };
}

async function read(name: string, live: SqlClient): Promise<Trigger> {
  const shown = SHOWN.exec(await live.query(`show create trigger ${identifier(name)}`));
  if (shown === null) {
    throw new InputError(`the definition of the trigger ${name} has an unknown form: leave --no-triggers out`);
  }
  const [, sqlMode, start, event, text, characterSet, collation] = shown;
  // the script is in UTF-8
  const client = /^utf8/.test(characterSet) || /^[ -~\s]*$/.test(shown[0]) ? characterSet : 'utf8mb4';
  const hasCondition = text.startsWith(IF) && text.endsWith(END_IF);
  return {
    name,
    settings: `set sql_mode = '${sqlMode}', character_set_client = ${client}, collation_connection = ${collation}`,
    body: hasCondition ? text.slice(IF.length, -END_IF.length) : text,
    create: (called, body) => `${start}${identifier(called)}${event}${body}`,
  };
}
