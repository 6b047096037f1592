import { AppSecret, splitPrograms } from '../pod/config';
import type { PlainText } from '../pod/config';
import { Check, checkExemptions, checkJson, quote } from '../core';
import { ControllerSpec, DatabasePrivileges, EngineSpec, KeyValueSupport, MemberFolder, MemberPort, UserSupport } from '../engines';
import { Connection } from '../pod/network';
import { AppProtocol, checkPortName } from '../pod';
import { MIN_TOOL_MEMORY, ToolsImage, checkPanels } from '../workload';
import { checkJdbc, checkUri } from './client-uri';

/** The length of a DNS label, minus the longest cluster name and a dash. */
export const LONGEST_SUFFIX = 22;

/** The length that `connection-<name>`, a volume of the controller, adds to the name. */
const RESERVED_FOR_CONNECTION = 11;

/** The entries that the library adds to bindings. */
const RESERVED_ENTRIES = ['type', 'provider', 'host', 'port', 'username', 'password', 'database', 'uri', 'jdbc'];

/** Checks the types and values of a spec, which may come from any jsii language. `Members` checks the fields that it shares with apps. */
export function checkSpec(check: Check, plain: PlainText, spec: EngineSpec, systemPasswords: string[]): void {
  const { restartFor, folder, controller, tools } = spec;
  check.all(
    () => check.image('engine.image', spec.image),
    () => check.user('engine.user', spec.user),
    () => spec.userName === undefined || check.dataKey('engine.userName', spec.userName),
    () => check.boolean('engine.outsideMesh', spec.outsideMesh ?? false),
    () => check.given('engine.command', spec.command, 'name the program, because the entry point of the image isn\'t used'),
    () => check.mountPath('engine.dataPath', spec.dataPath),
    () => checkShutdown(check, plain, spec),
    () => restartFor === undefined || check.string('engine.restartFor', restartFor),
    () => checkClients(check, plain, spec),
    () => folder === undefined || checkFolder(check, plain, folder),
    () => checkDeclaredSupport(check, spec.userSupport),
    () => spec.keyValueSupport === undefined || checkKeyValueFlags(check, spec.keyValueSupport),
    () => {
      checkPorts(check, spec.ports);
      check.all(
        () => checkEndpoints(check, plain, spec),
        () => spec.memberServicePorts === undefined || checkPortNames(check, 'engine.memberServicePorts', spec.memberServicePorts, spec),
        () => checkMetrics(check, plain, spec),
      );
    },
    () => check.list('engine.reservedConfigMaps', spec.reservedConfigMaps ?? [], (item, name) => check.objectName(item, name)),
    () => checkConnections(check, spec),
    () => checkExemptions(check, 'engine.exemptions', spec.exemptions ?? []),
    () => controller === undefined || checkController(check, plain, controller, systemPasswords),
    () => tools === undefined || checkTools(check, tools),
  );
}

function checkShutdown(check: Check, plain: PlainText, spec: EngineSpec): void {
  check.given('engine.terminationGrace', spec.terminationGrace, 'say how long a member may take to stop');
  check.integer('engine.terminationGrace in seconds', check.seconds('engine.terminationGrace', spec.terminationGrace), 1);
  if (spec.preStop !== undefined) {
    check.command('engine.preStop', spec.preStop, 'name a program, or leave it out');
    plain.command('engine.preStop', 'preStop', spec.preStop);
  }
}

function checkClients(check: Check, plain: PlainText, spec: EngineSpec): void {
  if (spec.clientUri !== undefined) {
    checkUri(check, 'engine.clientUri', spec.clientUri, spec.keyValueSupport !== undefined);
  }
  if (spec.verifyingClientUri !== undefined) {
    check.that(spec.clientUri !== undefined, 'engine.verifyingClientUri needs clientUri: give both, or leave it out');
    checkUri(check, 'engine.verifyingClientUri', spec.verifyingClientUri, spec.keyValueSupport !== undefined);
  }
  if (spec.clientType !== undefined) {
    check.dnsLabel('engine.clientType', spec.clientType);
  }
  if (spec.clientEntries !== undefined) {
    checkEntries(check, plain, 'engine.clientEntries', spec.clientEntries);
  }
  if (spec.clientJdbc !== undefined) {
    check.that(spec.clientUri !== undefined,
      'an engine without authentication doesn\'t support engine.clientJdbc: give clientUri too, or leave it out');
    checkJdbc(check, 'engine.clientJdbc', spec.clientJdbc, spec.clientUri!);
  }
  if (spec.clientCa !== undefined) {
    check.instance('engine.clientCa', spec.clientCa, AppSecret, 'AppSecret.existing(\'events-tls\', [\'ca.crt\'])');
    spec.clientCa._checkKey(check, 'engine.clientCa', 'ca.crt');
  }
}

function checkMetrics(check: Check, plain: PlainText, spec: EngineSpec): void {
  if (spec.metrics !== undefined) {
    const { port, panels = [], exporter } = check.props('engine.metrics', spec.metrics);
    checkPanels(check, 'engine.metrics.panels', panels);
    if (exporter !== undefined) {
      checkExporter(check, plain, exporter, spec.controller);
    }
    check.that(spec.ports.some(({ name }) => name === port),
      () => `engine.metrics.port must be the name of one of the engine's ports (${spec.ports.map(({ name }) => name).join(', ')}), got ${quote(port)}`);
  }
}

function checkExporter(check: Check, plain: PlainText, programs: ControllerSpec['programs'], controller?: ControllerSpec): void {
  const prop = 'engine.metrics.exporter';
  checkFiles(check, plain, prop, programs);
  check.that('exporter.py' in programs, `${prop} has no exporter.py, which the sidecar runs: add it`);
  check.that(controller !== undefined, `${prop} runs in the pod of the controller, and there is none: set engine.controller, or leave it out`);
  const taken = Object.keys(programs).find((file) => (controller?.programs?.[file] ?? programs[file]) !== programs[file]);
  check.that(taken === undefined, `${prop} has ${taken}, which engine.controller.programs has with other content: give it another name`);
}

function checkConnections(check: Check, spec: EngineSpec): void {
  check.map('engine.connections', spec.connections ?? {});
  Object.entries(spec.connections ?? {}).forEach(([name, target]) => {
    check.dnsLabel('engine.connections: a name', name, RESERVED_FOR_CONNECTION);
    Connection._of(check, `engine.connections: ${name}`, target);
  });
}

function checkDeclaredSupport(check: Check, given: UserSupport | undefined): void {
  const { privileges = [], connectionLimit = false, searchPath = false } = check.optionalProps('engine.userSupport', given);
  check.list('engine.userSupport.privileges', privileges, (item, one) => {
    check.given(item, one, 'name one of DatabasePrivileges');
    check.oneOf(item, one, Object.values(DatabasePrivileges));
  });
  check.boolean('engine.userSupport.connectionLimit', connectionLimit);
  check.boolean('engine.userSupport.searchPath', searchPath);
}

function checkKeyValueFlags(check: Check, given: KeyValueSupport): void {
  const { databases = 1, ...flags } = check.props('engine.keyValueSupport', given);
  check.integer('engine.keyValueSupport.databases', databases, 1);
  check.each(Object.entries(flags), ([prop, flag = false]) => check.boolean(`engine.keyValueSupport.${prop}`, flag));
}

function checkPorts(check: Check, ports: MemberPort[]): void {
  check.given('engine.ports', ports, 'list the ports that members listen on');
  check.list('engine.ports', ports, (item, port) => {
    const { name, port: number, endPort, appProtocol, ...flags } = check.props(item, port);
    checkPortName(check, `${item}.name`, name);
    check.port(`${item}.port`, number);
    check.oneOf(`${item}.appProtocol`, appProtocol, Object.values(AppProtocol));
    if (endPort !== undefined) {
      check.port(`${item}.endPort`, endPort);
      check.that(endPort > number, `${item}.endPort must be more than port (${number}), got ${endPort}: raise it, or leave it out`);
      check.that(flags.betweenMembers === true, `${item} is a range, and not betweenMembers: ranges are only for traffic between members, so leave endPort out`);
    }
    Object.entries(flags).filter(([, flag]) => flag !== undefined).forEach(([prop, flag]) => check.boolean(`${item}.${prop}`, flag));
  });
  check.that(ports.length > 0, 'engine.ports is empty: list the ports that members listen on');
}

function checkEndpoints(check: Check, plain: PlainText, spec: EngineSpec): void {
  const { endpoints } = spec;
  check.given('engine.endpoints', endpoints, 'declare the Service for clients');
  check.list('engine.endpoints', endpoints, (item, endpoint) => {
    const { suffix, ports, roleLabels, login } = check.props(item, endpoint);
    check.dnsLabel(`${item}.suffix`, suffix);
    check.given(`${item}.ports`, ports, 'list names from engine.ports');
    checkPortNames(check, `${item}.ports`, ports, spec);
    if (roleLabels !== undefined) {
      check.labels(`${item}.roleLabels`, roleLabels);
    }
    if (login !== undefined) {
      const { memberPorts, entries = {} } = check.props(`${item}.login`, login);
      check.that(endpoint !== endpoints[0], `${item}.login is for additional endpoints, and the first always has one: leave it out`);
      check.that(spec.clientUri !== undefined, `${item}.login needs authentication: give clientUri too, or leave it out`);
      checkEntries(check, plain, `${item}.login.entries`, entries);
      if (memberPorts !== undefined) {
        checkPortNames(check, `${item}.login.memberPorts`, memberPorts, spec);
      }
    }
  });
  check.that(endpoints.length > 0, 'engine.endpoints is empty: declare the Service for clients');
}

function checkPortNames(check: Check, prop: string, names: string[], { ports: known }: EngineSpec): void {
  check.list(prop, names, (item, name) => check.that(known.some((port) => port.name === name),
    `${item} must be the name of one of the engine's ports (${known.map((port) => port.name).join(', ')}), got ${quote(name)}`));
  check.that(names.length > 0 && new Set(names).size === names.length,
    `${prop} must be different from each other and at least one, got ${quote(names)}`);
}

function checkEntries(check: Check, plain: PlainText, prop: string, entries: { [entry: string]: string }): void {
  check.map(prop, entries);
  for (const [entry, value] of Object.entries(entries)) {
    check.dataKey(prop, entry);
    check.that(!RESERVED_ENTRIES.includes(entry), `${prop} has ${entry}, which is reserved for the library: give it another name`);
    check.that(value !== '', `${prop}: ${entry} is empty: give it a value, or leave it out`);
    plain.named(prop, entry, value);
  }
}

function checkFolder(check: Check, plain: PlainText, given: MemberFolder): void {
  const { name, path, files, reloadable = [] } = check.props('engine.folder', given);
  check.given('engine.folder.name', name, 'name the folder');
  check.dnsLabel('engine.folder.name', name);
  check.mountPath('engine.folder.path', path);
  checkFiles(check, plain, 'engine.folder.files', files);
  check.list('engine.folder.reloadable', reloadable, (item, file) => check.string(item, file));
}

function checkController(check: Check, plain: PlainText, given: ControllerSpec, systemPasswords: string[]): void {
  const { programs, config = {}, passwords = {}, recallsMembers = false } = check.props('engine.controller', given);
  check.boolean('engine.controller.recallsMembers', recallsMembers);
  checkFiles(check, plain, 'engine.controller.programs', programs);
  check.that('engine.py' in programs, 'engine.controller.programs has no engine.py, which the controller imports: add it, with a class Engine');
  check.map('engine.controller.config', config);
  checkJson(check, 'engine.controller.config', config);
  check.map('engine.controller.passwords', passwords);
  for (const [variable, key] of Object.entries(passwords)) {
    check.variableName('engine.controller.passwords', variable);
    check.dataKey(`engine.controller.passwords: ${variable}`, key);
    check.that(systemPasswords.includes(key),
      `engine.controller.passwords: ${variable} refers to ${quote(key)}, and cluster.passwords() has declared ${systemPasswords.join(', ') || 'none'}: add the key there`);
  }
}

function checkTools(check: Check, given: ToolsImage): void {
  const { image, user, interpreter, memory = MIN_TOOL_MEMORY } = check.props('engine.tools', given);
  check.image('engine.tools.image', image);
  check.user('engine.tools.user', user);
  check.size('engine.tools.memory', memory, MIN_TOOL_MEMORY);
  if (interpreter !== undefined) {
    check.command('engine.tools.interpreter', interpreter, 'name a program, or leave it out for python3');
  }
}

export function checkFiles(check: Check, plain: PlainText, prop: string, files: { [file: string]: string }): void {
  check.given(prop, files, 'give it a file, or leave it out');
  check.map(prop, files);
  const names = Object.keys(files);
  const others = Object.keys(splitPrograms(files).others);
  for (const file of names) {
    check.dataKey(`${prop}: a file's name`, file);
    if (others.includes(file)) {
      check.string(`${prop}: ${file}`, files[file]);
      plain.file(`${prop}: ${file}`, files[file]);
    }
  }
  check.that(names.length > 0, `${prop} is empty: give it a file, or leave it out`);
}
