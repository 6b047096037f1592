import { existsSync } from 'fs';
import { isatty } from 'tty';
import { SourceFile, decode, localFiles, standardInput } from '../../manifests';
import { Command, ExitCode, InputError, Invocation } from '../../terminal';
import { Choices, MAX_NAME, constructCode, nameFrom } from './construct-code';
import { EXPECTED, ImageConfig, parseImageConfig } from './image-config';

const PLACEHOLDER = 'registry.example.com/app:1.0.0';

/** `cdk8s-patterns from-image`. */
export const command: Command = {
  usage: ['[FILE]'],
  details: `FILE, or standard input, is ${EXPECTED}.`,
  options: {
    image: { value: 'IMAGE', description: 'The name and the tag of the image, which skopeo and crane don\'t print' },
    name: { value: 'NAME', description: 'The name of the construct, instead of that of the image' },
    port: { value: 'NUMBER', description: 'The main port, instead of the most likely one' },
  },
  run(invocation) {
    const { path, content } = inputOf(invocation.args);
    const config = parseImageConfig(decode(content, path, EXPECTED), path);
    invocation.print(constructCode(config, choicesOf(invocation, config)));
    return ExitCode.OK;
  },
};

function inputOf([source = '-', ...more]: string[]): SourceFile {
  if (source !== '-' && !existsSync(source)) {
    throw new InputError(`'${source}' is not a file, and the command contacts no registry: give ${EXPECTED}`);
  }
  const [file] = more.length > 0 || (source === '-' && isatty(0)) ? [] : source === '-' ? [standardInput()] : localFiles(source);
  if (file === undefined || file.inFolder) {
    throw new InputError(`from-image needs one file, or standard input: give ${EXPECTED}`);
  }
  return file;
}

function choicesOf({ options, warn }: Invocation, config: ImageConfig): Choices {
  const image: string = options.image ?? config.reference ?? PLACEHOLDER;
  const name = options.name ?? (nameFrom(image.split('/').pop()!.split(/[:@]/)[0]) || 'app');
  if (name !== nameFrom(name)) {
    throw new InputError(`--name must have at most ${MAX_NAME} lower-case letters, digits and single dashes, got '${name}': use one such as my-blog`);
  }
  const port = options.port && Number(options.port);
  if (port !== undefined && !(/^\d+$/.test(options.port) && port >= 1 && port <= 65535)) {
    throw new InputError(`--port must be a whole number from 1 to 65535, got '${options.port}'`);
  }
  if (image === PLACEHOLDER) {
    warn(`warning: the input names no version of the image: replace ${PLACEHOLDER}, or give --image`);
  }
  return { image, name, port };
}
