import { existsSync, readFileSync } from 'fs';
import { rememberPrograms, setOwn } from '../../core';
import type { Files } from './files';
import { COMPILED_FOLDER, PYTHON_PACKAGE, ProgramFolder, compileFolder, dotted } from './program-folder';

/** The installed programs of each folder that has been read. Nothing of an app is in it. */
const READ_FOLDERS = new Map<string, ProgramFolder>();
/** The modules in these folders, by file name. Each workload looks up hundreds of them. */
const READ_MODULES = new Map<string, { readonly subpackage: string; readonly folder: ProgramFolder }>();
/** The name of loader.py in pods. */
const LOADER = 'cdk8s_patterns.py';
const ENTRY_POINT = /^import cdk8s_patterns\ncdk8s_patterns.load\(globals\(\), '([\w.]+)'\)\n$/;

/** Returns the shell scripts of a folder, by file name. */
export function scriptsIn(folder: string): Files {
  return read(folder).files;
}

/** Returns the files `<name>.py`, which run or import these modules of a subpackage. By default, all of its modules. */
export function entryPoints(subpackage: string, ...names: string[]): Files {
  const all = names.length > 0 ? names : Object.keys(folderOf(subpackage).files).map((file) => file.split('.').reverse()[1]);
  return Object.fromEntries(all.map((name) =>
    [`${name}.py`, `import cdk8s_patterns\ncdk8s_patterns.load(globals(), '${dotted(subpackage)}.${name}')\n`]));
}

/** Returns the modules of an optional feature, which a program imports in a function. */
export function optionalModules(subpackage: string, ...names: string[]): Files {
  const files = names.map((name) => `${dotted(subpackage)}.${name}.py`);
  return Object.fromEntries(files.map((file) => [file, folderOf(subpackage).files[file]]));
}

/** Adds the modules that the library's programs among the files import, directly or through others. */
export function withImports(files: Files): Files {
  const needed = new Set(Object.entries(files).flatMap(([file, content]) => targetOf(content) ?? (isModule(file, content) ? file : [])));
  const modules: { [file: string]: string } = {};
  for (const file of needed) {
    const folder = READ_MODULES.get(file)?.folder ?? folderOf(subpackageOf(file));
    modules[file] = folder.files[file];
    folder.imports[file].forEach((imported) => needed.add(imported));
  }
  return needed.size === 0 ? files : { ...modules, [LOADER]: loader(), ...files };
}

/** Returns the file of the module that an entry point loads, or undefined for any other content. */
export function targetOf(content: string): string | undefined {
  const module = typeof content === 'string' ? ENTRY_POINT.exec(content)?.[1] : undefined;
  return module && `${module}.py`;
}

/** Returns the subpackage that ships a file, or '' for a script or an entry point. */
export function subpackageOf(file: string): string {
  return file === LOADER ? 'common' : READ_MODULES.get(file)?.subpackage ?? file.split('.').slice(0, -2).join('/');
}

export function filesOfSubpackage(subpackage: string): Files {
  const { files } = folderOf(subpackage);
  return subpackage === subpackageOf(LOADER) ? { ...files, [LOADER]: loader() } : files;
}

/** Separates the library's programs from the other files of an engine, which may have the same names. */
export function splitPrograms(files: Files): { readonly programs: Files; readonly others: Files } {
  const [programs, others] = [{}, {}];
  for (const file of Object.keys(files)) {
    setOwn(isProgram(file, files[file]) ? programs : others, file, files[file]);
  }
  return { programs, others };
}

function isProgram(file: string, content: string): boolean {
  if (file.endsWith('.sh')) {
    return [...READ_FOLDERS.values()].some(({ files }) => file in files && files[file] === content);
  }
  return file === LOADER ? content === loader() : isModule(file, content) || (!subpackageOf(file) && targetOf(content) !== undefined);
}

function isModule(file: string, content: string): boolean {
  const module = READ_MODULES.get(file);
  return module !== undefined && module.folder.files[file] === content;
}

function loader(): string {
  return folderOf('..').files['loader.py'];
}

function folderOf(subpackage: string): ProgramFolder {
  return read(`${PYTHON_PACKAGE}/${subpackage}`);
}

function read(folder: string): ProgramFolder {
  return READ_FOLDERS.getOrInsertComputed(folder, () => {
    if (!existsSync(folder)) {
      throw new Error(`the programs in ${folder} are missing: install the package again, and don't bundle it`);
    }
    const compiled = `${folder}/${COMPILED_FOLDER}`;
    const programs: ProgramFolder = existsSync(compiled) ? JSON.parse(readFileSync(compiled, 'utf8')) : compileFolder(folder);
    rememberPrograms(Object.values(programs.files));
    for (const file of Object.keys(programs.files).filter(subpackageOf)) {
      READ_MODULES.set(file, { subpackage: subpackageOf(file), folder: programs });
    }
    return programs;
  });
}
