import type { Construct } from 'constructs';
import { Check, copyOf } from '../../core';
import { AppSecret, useSecret } from './app-secret';
import { FileOptions, SecretFileOptions, SecretFolderOptions, checkFileOptions, checkSecretOptions } from './file-options';
import { LocalFile, readFile, readFolder } from './local-files';
import type { PlainText } from './plain-text';

/** The content of a mount: files for a ConfigMap, or keys of a Secret. */
export interface FileContent extends FileOptions, SecretFolderOptions {
  /** The files of a directory with their relative paths, or a single file without a path. */
  readonly files?: LocalFile[];
  readonly secret?: AppSecret;
  /** The key of the Secret. By default all keys, as a directory. */
  readonly key?: string;
}

/** A file or directory that is mounted read-only from a ConfigMap or a Secret. A single file (`subPath`) hides no other files of the image. */
export class FileSource {
  /** A file with this content. */
  public static text(text: string, options: FileOptions = {}): FileSource {
    const given = copyOf(options);
    return new FileSource((scope, prop, plain) => {
      const check = new Check(scope);
      check.string(prop, text);
      plain.file(prop, text);
      return { files: [{ text }], ...checkFileOptions(check, prop, given) };
    });
  }

  /** A local file, which is read at synthesis. `path` is relative to the working directory. */
  public static local(path: string, options: FileOptions = {}): FileSource {
    const given = copyOf(options);
    return new FileSource((scope, prop, plain) => {
      const check = new Check(scope);
      const file = readFile(check, prop, path);
      plain.file(prop, file.text ?? '');
      return { files: [file], ...checkFileOptions(check, prop, given) };
    });
  }

  /** A local directory with its subdirectories: at most 1 MiB. It hides the files of the image at its mount path. */
  public static localFolder(path: string, options: FileOptions = {}): FileSource {
    const given = copyOf(options);
    return new FileSource((scope, prop, plain) => {
      const files = readFolder(new Check(scope), prop, path);
      files.forEach(({ path: inner, text }) => plain.file(`${prop}/${inner}`, text ?? ''));
      return { files, ...checkFileOptions(new Check(scope), prop, given) };
    });
  }

  /** The value of one key of a Secret. A running container keeps the value that it started with. */
  public static secret(secret: AppSecret, key: string, options: SecretFileOptions = {}): FileSource {
    const given = copyOf(options);
    return new FileSource((scope, prop) => {
      useSecret(scope, prop, secret);
      secret._checkKey(new Check(scope), prop, key);
      return { secret, key, ...checkSecretOptions(new Check(scope), prop, given, 'SecretFileOptions') };
    });
  }

  /** A directory with one file for each declared key of a Secret. Running pods see new values after about a minute. */
  public static secretFolder(secret: AppSecret, options: SecretFolderOptions = {}): FileSource {
    const given = copyOf(options);
    return new FileSource((scope, prop) => {
      useSecret(scope, prop, secret);
      return { secret, ...checkSecretOptions(new Check(scope), prop, given, 'SecretFolderOptions') };
    });
  }

  private constructor(private readonly read: (scope: Construct, prop: string, plain: PlainText) => FileContent) {}

  /**
   * Checks the source, and reads local files.
   *
   * @internal
   */
  public _read(scope: Construct, prop: string, plain: PlainText): FileContent {
    return this.read(scope, prop, plain);
  }
}
