import { SizeRoundingBehavior } from 'cdk8s';
import { Check, quote } from '../../core';
import { PERMIT, checkDeprecatedFeature } from './deprecated-features';
import { BOOLEAN, EARLIER_NAMES, KNOWN, Kind, MISSING, REFUSED, earlierName } from './parameters';
import { PLUGIN_PARAMETERS } from './plugin-parameters';
import { REQUIRED, isBundled } from './plugins';
import { WRITABLE } from './protocol';
import { MemberResources, Settings, tune } from './tuning';
import type { RabbitmqVersion } from './version';

const SIZE = /^(\d+)(MiB|GiB)$/;
const FORMATS = {
  size: { pattern: SIZE, rule: 'a size', example: '\'600MiB\' or \'2GiB\'' },
  name: { pattern: WRITABLE, rule: 'words of letters, digits, \'_\', \'/\', \'.\', \':\' and \'-\'', example: '\'amq.topic\'' },
  path: { pattern: /^\/[\w/.-]*$/, rule: 'a path', example: '\'/ws\'' },
};
const WATERMARK = 'vm_memory_high_watermark.absolute';
/** An idle server uses more than this, so the memory alarm would never clear. */
const MIN_WATERMARK_MIB = 64;
/** A message is in memory several times: in the connection, in the write-ahead log, and on its way to each replica. */
const MESSAGE_COPIES = 8;
const DEFAULT_MESSAGE_SIZE = 16 * 2 ** 20;
/** The plugin doesn't start if this exceeds `max_message_size`. */
const MQTT_PACKET = 'mqtt.max_packet_size_authenticated';

/** The server that reads the parameters. */
interface Reader {
  readonly version: RabbitmqVersion;
  /** The user's plugins, and those of the protocols. Undefined if these props are invalid. */
  readonly plugins?: string[];
}

/** Validates the user's parameters, and that the resulting limits fit the resources of a member. */
export function checkParameters(check: Check, parameters: Settings, server: Reader, resources: MemberResources): void {
  check.map('parameters', parameters);
  check.all(...Object.entries(parameters).map(([name, value]) => () => checkParameter(check, name, value, server)));
  Object.entries(EARLIER_NAMES).forEach(([name, earlier]) => check.that(!(name in parameters && earlier in parameters),
    `parameters: ${name} and ${earlier} are two names of one parameter: leave one of them out`));
  checkLimits(check, parameters, resources);
}

function checkParameter(check: Check, name: string, value: unknown, server: Reader): void {
  const kind = kindOf(check, name, value, server);
  check.that(typeof value === 'string', () => `parameters: ${name} must be a string, got ${quote(value)}: put it in quotes`);
  checkValue(check, name, String(value), kind);
  if (name.startsWith(PERMIT)) {
    checkDeprecatedFeature(check, name, value === 'true', server.version);
  }
}

/** Validates the name of a parameter, and returns its valid values. */
function kindOf(check: Check, name: string, value: unknown, { version, plugins }: Reader): Kind {
  const bundled = PLUGIN_PARAMETERS.get(name);
  if (bundled !== undefined) {
    check.that(plugins === undefined || [...REQUIRED, ...plugins].includes(bundled.plugin),
      `parameters: ${name} has no effect without the plugin ${bundled.plugin}: add it to plugins, or leave the parameter out`);
    return bundled.kind;
  }
  const matches = (pattern: string) => pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : pattern === name;
  const [reason] = REFUSED.find(([, names]) => names.split(' ').some(matches)) ?? [];
  const hint = name === 'default_queue_type' ? 'set defaultQueueType of a virtual host' : 'leave it out';
  check.that(reason === undefined, () => `parameters: ${name} ${reason}, got ${quote(value)}: ${hint}`);
  if (plugins?.some((plugin) => isOfCustomPlugin(name, plugin))) {
    return 'name';
  }
  const isFeature = name.startsWith(PERMIT);
  check.that(isFeature || Object.keys(KNOWN).includes(earlierName(name)),
    `parameters: RabbitMQ has no parameter ${quote(name)} that can be set here: correct the name`);
  check.that(!MISSING[version.series]?.includes(name), `parameters: RabbitMQ ${version.series} has no parameter ${name}: leave it out, or use a newer version`);
  return isFeature ? BOOLEAN : KNOWN[earlierName(name)];
}

/** The settings of a third-party plugin start with its name. Only the server can check them. */
function isOfCustomPlugin(name: string, plugin: string): boolean {
  const [, prefix] = /^(\w+)(\.\w+)+$/.exec(name) ?? [];
  return prefix !== undefined && !isBundled(plugin) && [prefix, `rabbitmq_${prefix}`].includes(plugin);
}

function checkValue(check: Check, name: string, value: string, kind: Kind): void {
  if (typeof kind === 'string') {
    const { pattern, rule, example } = FORMATS[kind];
    check.that(pattern.test(value), `parameters: ${name} must be ${rule}, got ${quote(value)}: write one such as ${example}`);
    return;
  }
  const { min, max = Number.MAX_SAFE_INTEGER, words = [] } = kind;
  const isNumber = min !== undefined && /^\d+$/.test(value) && Number(value) >= min && Number(value) <= max;
  const valid = [...(min === undefined ? [] : [`a whole number from ${min} to ${max}`]), ...words].join(' or ');
  check.that(isNumber || words.includes(value), `parameters: ${name} must be ${valid}, got ${quote(value)}: use one of these`);
}

function checkLimits(check: Check, parameters: Settings, resources: MemberResources): void {
  const settings = { ...tune(resources), ...parameters };
  const [memory, storage] = [resources.memory, resources.storage].map((size) => size.toMebibytes({ rounding: SizeRoundingBehavior.FLOOR }));
  const tooLarge = (name: string, max: number, prop: string) => `parameters: ${name} is ${settings[name]}, and a member has ${max} MiB: lower it, or raise ${prop}`;
  check.that(mebibytes(settings[WATERMARK]) < memory, tooLarge(WATERMARK, memory, 'resources.memory'));
  check.that(mebibytes(settings['disk_free_limit.absolute']) < storage, tooLarge('disk_free_limit.absolute', storage, 'storage.size'));
  check.that(!(WATERMARK in parameters) || mebibytes(parameters[WATERMARK]) >= MIN_WATERMARK_MIB,
    `parameters: ${WATERMARK} is ${settings[WATERMARK]}, less than an idle member uses, so publishers would always be blocked: raise it, or leave it out`);
  const { max_message_size: message = DEFAULT_MESSAGE_SIZE, [MQTT_PACKET]: packet = 0 } = parameters;
  check.that(Number(packet) <= Number(message), `parameters: ${MQTT_PACKET} is ${packet}, above the max_message_size of ${message}: lower it, or raise that`);
  const safeBytes = memory * 2 ** 20 / MESSAGE_COPIES;
  if (Number(settings.max_message_size) > safeBytes) {
    check.warn('rabbitmq-message-size',
      `parameters: max_message_size is ${settings.max_message_size}, so one message can exhaust the ${memory} MiB of a member: `
      + `lower it to ${safeBytes}, or raise resources.memory`);
  }
}

function mebibytes(size: string): number {
  const [, number, unit] = SIZE.exec(size)!;
  return Number(number) * (unit === 'GiB' ? 1024 : 1);
}
