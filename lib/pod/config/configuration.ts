import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Labels, checkUnique, digest } from '../../core';
import { FLUX_SUBSTITUTE, fieldsOf } from '../../core/manifest';
import type { AppSecret } from './app-secret';
import { EXECUTABLE } from './file-options';
import { FileContent, FileSource } from './file-source';
import { emitFiles, emitVersionedFiles } from './files';
import type { PlainText } from './plain-text';
import { Variable } from './variable';

/** The props for the environment variables and files of a container. */
export interface ConfigurationProps {
  readonly env?: { [name: string]: string };
  readonly variables?: { [name: string]: Variable };
  readonly files?: { [path: string]: FileSource };
}

/** A file or directory that is mounted from a ConfigMap or a Secret. */
export interface MountedFile {
  readonly path: string;
  readonly configMap?: string;
  readonly secret?: AppSecret;
  /** The keys, each with its path in the volume. */
  readonly items: k8s.KeyToPath[];
  /** Whether it is a single file, and not a directory. */
  readonly isFile: boolean;
  /** Of a local directory: the digest of its files. */
  readonly content?: string;
  /** Whether another container of the pod has a different directory at this path. */
  readonly isPathTaken?: boolean;
  /** The keys without a mode whose local files are executable. */
  readonly executableKeys?: string[];
  /** Whether the Secret or its keys may be missing. */
  readonly optional?: boolean;
}

/** The ConfigMap of a configuration. */
interface ConfigMapOptions {
  /** Its name, before the digest of its content. */
  readonly name: string;
  readonly labels: Labels;
  /** Its construct id, by default `Files`. */
  readonly id?: string;
  /** Whether its name has no digest. */
  readonly hasFixedName?: boolean;
  /** The files of the pod's previous containers. */
  readonly otherFiles?: MountedFile[];
}

/** Paths that give a unique ConfigMap key without a digest. */
const PLAIN_PATH = /^(\/[A-Za-z0-9][A-Za-z0-9.-]*)+$/;
const MAX_KEY_LENGTH = 253;
/** The length of the readable part of a key with a digest. */
const READABLE_LENGTH = 200;

/** The environment variables and files of a container, with the ConfigMap of the files that aren't from Secrets. */
export class Configuration {
  public readonly env: k8s.EnvVar[];
  public readonly files: MountedFile[] = [];
  /** The content of each text file in the ConfigMap. */
  public readonly texts: [path: string, text: string][] = [];
  /** Undefined if there are no such files. */
  public readonly configMap?: ApiObject;

  private readonly data: { [key: string]: string } = {};
  private readonly binaryData: { [key: string]: string } = {};
  private versioned?: ApiObject;
  private fluxSubstitution = true;

  /** `prefix`: precedes the names of props in error messages. */
  public constructor(
    private readonly scope: Construct, private readonly options: ConfigMapOptions, props: ConfigurationProps, plain: PlainText, prefix = '',
  ) {
    const { name, labels, id = 'Files', hasFixedName } = options;
    const check = new Check(scope);
    const { env = {}, variables = {}, files = {} } = props;
    const [, rendered] = check.all(
      () => plain.variables(`${prefix}env`, env),
      () => this.renderVariables(check, `${prefix}variables`, variables, plain),
      () => this.addFiles(check, `${prefix}files`, files, plain),
    );
    this.env = [...Object.keys(env).map((variable) => ({ name: variable, value: env[variable] })), ...rendered];
    checkUnique(check, this.env.map((variable) => variable.name),
      (twice) => `${prefix}the variable ${twice} is set twice, by env, variables or a part of a composed one: use another name`);
    if (this.files.some(({ configMap }) => configMap !== undefined)) {
      const { data, binaryData } = this;
      this.versioned = hasFixedName ? undefined : emitVersionedFiles(scope, id, { name, labels: labels.all }, { data, binaryData });
      this.configMap = this.annotated(this.versioned ?? emitFiles(scope, id, name, labels, data, binaryData));
    }
  }

  /** Returns the immutable ConfigMap of its files. If `configMap` has a fixed name, the first call creates a copy. */
  public versionedConfigMap(): ApiObject {
    const { name, labels } = this.options;
    return this.versioned
      ??= this.annotated(emitVersionedFiles(this.scope, 'VersionedFiles', { name, labels: labels.all }, this.configMap!));
  }

  /** The digest of the ConfigMap's content, including patches. */
  public digest(): string | undefined {
    if (this.configMap === undefined) {
      return undefined;
    }
    const { data, binaryData } = fieldsOf(this.configMap);
    return digest([data, binaryData]);
  }

  private annotated(configMap: ApiObject): ApiObject {
    if (!this.fluxSubstitution) {
      configMap.metadata.addAnnotation(FLUX_SUBSTITUTE, 'disabled');
    }
    return configMap;
  }

  private renderVariables(check: Check, prop: string, variables: { [name: string]: Variable }, plain: PlainText): k8s.EnvVar[] {
    check.map(prop, variables);
    const rendered = check.each(Object.keys(variables), (name) => {
      const variable = variables[name];
      check.variableName(prop, name);
      check.instance(`${prop}: ${name}`, variable, Variable, 'a factory such as Variable.secret()');
      return variable._render(this.scope, `${prop}: ${name}`, name, plain);
    });
    return rendered.flat();
  }

  private addFiles(check: Check, prop: string, files: { [path: string]: FileSource }, plain: PlainText): void {
    check.map(prop, files);
    check.each(Object.entries(files), ([path, source]) => {
      check.mountPath(`${prop}: a path`, path);
      check.instance(`${prop}: ${path}`, source, FileSource, 'a factory such as FileSource.text()');
      this.addFile(this.options.name, path, source._read(this.scope, `${prop}: ${path}`, plain));
    });
  }

  private addFile(configMap: string, path: string, content: FileContent): void {
    const { secret, key, files = [], executable, mode = executable ? EXECUTABLE : undefined, optional, fluxSubstitution = true } = content;
    this.fluxSubstitution &&= fluxSubstitution;
    if (secret !== undefined) {
      const keys = key === undefined ? secret.keys : [key];
      this.files.push({ path, secret, items: keys.map((name) => ({ key: name, path: name, mode })), optional, isFile: key !== undefined });
      return;
    }
    const items = files.map((file): k8s.KeyToPath => {
      const mountedAt = file.path === undefined ? path : `${path}/${file.path}`;
      const dataKey = keyOf(mountedAt);
      if (file.text === undefined) {
        this.binaryData[dataKey] = file.bytes!;
      } else {
        this.data[dataKey] = file.text;
        this.texts.push([mountedAt, file.text]);
      }
      return { key: dataKey, path: file.path ?? dataKey, mode };
    });
    const executableKeys = items.filter((_, i) => files[i].isExecutable && (executable ?? mode) === undefined).map((item) => item.key);
    const isFile = files[0].path === undefined;
    const own = isFile ? undefined : digest([files, mode, executableKeys]);
    const first = this.options.otherFiles?.find((other) => other.path === path && other.content !== undefined);
    this.files.push({ path, configMap, items, executableKeys, isFile, content: own, isPathTaken: first !== undefined && first.content !== own });
  }
}

/** `etc_app_app.ini` for `/etc/app/app.ini`. */
function keyOf(path: string): string {
  const key = path.slice(1).replace(/\//g, '_');
  return PLAIN_PATH.test(path) && key.length <= MAX_KEY_LENGTH ? key : `file_${key.replace(/[^A-Za-z0-9.-]/g, '_').slice(0, READABLE_LENGTH)}_${digest(path)}`;
}
