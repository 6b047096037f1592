import { existsSync, lstatSync, mkdirSync, writeFileSync } from 'fs';
import { basename, dirname, join, resolve } from 'path';
import { isMovingTag } from '../../../analysis/objects';
import { packageInfo } from '../../system';
import { Command, ExitCode, InputError, Invocation } from '../../terminal';
import { ENFORCEMENTS, networkPolicies } from './network-policies';
import { packedLibrary } from './packed-library';
import { KUBECONFIG_SCRIPT, WITHOUT_PREVIEW_ACCOUNT, pipelineFiles } from './pipeline';
import { PROFILES, namespaceOnly } from './profiles';
import { SCRIPTS, filesOf, templateFile } from './project';
import { CACHES, ENGINES } from './servers';

/** It leaves room for the suffixes of the namespaces and the bucket. */
const NAME = /^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/;
/** The synthesis checks the rest of the syntax. */
const IMAGE = /^\w[\w.:/@-]*:(?<tag>\w[\w.-]*)$/;
const EXECUTABLE = [...SCRIPTS, KUBECONFIG_SCRIPT];

/** `cdk8s-patterns init`. */
export const command: Command = {
  usage: ['[FOLDER]'],
  details: 'FOLDER defaults to the current one. The command needs no network, and overwrites no file.',
  options: {
    'image': { value: 'IMAGE', description: 'The image of the app, with its tag' },
    'engine': { choices: Object.keys(ENGINES), default: 'postgresql', description: 'The database' },
    'cache': { choices: Object.keys(CACHES), default: 'queue', description: 'The purpose of Valkey' },
    'profile': { choices: Object.keys(PROFILES), default: 'generic', description: 'The production cluster' },
    'network-policies': {
      choices: ENFORCEMENTS, description: 'What that cluster does with them. Required for EKS, GKE Standard and AKS',
    },
    'name': { value: 'NAME', description: 'The start of the namespaces, instead of the name of the folder' },
    'namespace-only': { description: 'Declares nothing that needs the cluster\'s administrator' },
    'no-workflow': { description: 'Writes no workflow for GitHub Actions, and no accounts for it' },
    'library': { value: 'SPEC', description: 'The npm dependency on this library, instead of a copy in vendor/' },
  },
  run({ args: [folder = '.', ...more], options, print, warn }) {
    if (more.length > 0) {
      throw new InputError(`init takes one folder, got '${folder}' and '${more[0]}': give the image with --image`);
    }
    const tarball = `vendor/cdk8s-patterns-${packageInfo().version}.tgz`;
    const { name, image } = checkedNames(folder, options);
    const hasPreviews = !options['no-workflow'] && !options['namespace-only'];
    const project = {
      name,
      image,
      library: options.library || `file:${tarball}`,
      variants: [
        PROFILES[options.profile], networkPolicies(options.profile, options['network-policies']),
        options['namespace-only'] ? namespaceOnly(options.profile) : {},
        ENGINES[options.engine], CACHES[options.cache], hasPreviews ? {} : WITHOUT_PREVIEW_ACCOUNT,
      ],
    };
    // the repository of an app may have files of these names
    const extras = Object.entries({
      'AGENTS.md': templateFile('AGENTS.md'), ...!options['no-workflow'] && pipelineFiles(project, folder, hasPreviews),
    });
    const kept = extras.filter(([path]) => existsSync(join(folder, path)));
    const all = {
      ...filesOf(project),
      ...Object.fromEntries(extras.filter((one) => !kept.includes(one))),
      ...!options.library && { [tarball]: packedLibrary() },
    };
    write(folder, all);
    print(`Wrote ${Object.keys(all).sort().join(', ')} to ${resolve(folder)}.`);
    kept.forEach(([path]) => warn(`warning: ${path} exists, and stays as it is`));
    print(`Its namespaces are ${name}-development and ${name}-production, which --name would change.`);
    print('Go through the comments in main.ts and stages.ts, and then follow README.md.');
    return ExitCode.OK;
  },
};

function checkedNames(folder: string, options: Invocation['options']): { name: string; image: string } {
  const { name = basename(resolve(folder)).toLowerCase().replace(/[ ._]+/g, '-') } = options;
  const { image = `registry.example.com/${name}:1.0.0` } = options;
  if (!NAME.test(name)) {
    throw new InputError('the name must begin with a letter, and have at most 40 lower-case letters, digits and '
      + `dashes, got '${name}': give one such as --name shop`);
  }
  const tag = IMAGE.exec(image)?.groups!.tag;
  if (tag === undefined || isMovingTag(tag)) {
    throw new InputError(`--image needs a fixed tag or a digest, got '${image}': use one such as acme/shop:1.4.2`);
  }
  return { name, image };
}

function write(folder: string, files: { readonly [path: string]: string | Buffer }): void {
  try {
    const existing = Object.keys(files).filter((path) => lstatSync(join(folder, path), { throwIfNoEntry: false }));
    if (existing.length > 0) {
      throw new Error(`it has ${existing.sort().join(', ')} already`);
    }
    Object.keys(files).forEach((path) => mkdirSync(dirname(join(folder, path)), { recursive: true }));
    Object.entries(files).forEach(([path, content]) =>
      writeFileSync(join(folder, path), content, { flag: 'wx', mode: EXECUTABLE.includes(path) ? 0o777 : 0o666 }));
  } catch (error) {
    throw new InputError(`the project can't be written to '${folder}' (${(error as Error).message}): `
      + 'name a new folder, as in cdk8s-patterns init deploy --name shop');
  }
}
