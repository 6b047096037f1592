import { posix } from 'path';
import { isMap } from '../../../analysis/objects';
import { InputError } from '../../terminal';

/** The inputs that the command takes, for its messages. */
export const EXPECTED = 'the output of \'docker image inspect IMAGE\', \'skopeo inspect --config docker://IMAGE\' or \'crane config IMAGE\'';

/** A port of `EXPOSE`. */
export interface ExposedPort {
  readonly port: number;
  readonly protocol: string;
}

/** What an image says about itself. @see https://github.com/opencontainers/image-spec/blob/main/config.md */
export interface ImageConfig {
  /** The name with a tag or a digest. Only `docker inspect` has it. */
  readonly reference?: string;
  /** `user[:group]`, by name or number. It is empty for root. */
  readonly user: string;
  readonly ports: ExposedPort[];
  readonly volumes: string[];
  readonly env: Map<string, string>;
  /** `ENTRYPOINT` and `CMD`. */
  readonly command: string[];
  /** The command of `HEALTHCHECK`. */
  readonly healthCheck?: string[];
}

/** Reads the configuration of an image. Its errors show no content, because variables may be secret. */
export function parseImageConfig(text: string, file: string): ImageConfig {
  const invalid = (problem: string): InputError => new InputError(`${file} ${problem}: give ${EXPECTED}`);
  const image = imageIn(text, invalid);
  const config = image.Config ?? image.config;
  const field = (name: string, isValid: (value: unknown) => boolean, value = config[name]): any => {
    if (value !== undefined && value !== null && !isValid(value)) {
      throw invalid(`has an invalid ${name}`);
    }
    return value ?? undefined;
  };
  const strings = (name: string, value?: unknown): string[] =>
    field(name, (list) => Array.isArray(list) && list.every((item) => typeof item === 'string'), value) ?? [];
  const tags = strings('RepoTags', image.RepoTags);
  const [kind, ...check] = strings('Healthcheck.Test', (config.Healthcheck ?? image.Healthcheck)?.Test);
  const volumes = Object.keys(field('Volumes', isMap) ?? {}).map((path) => posix.resolve('/', path));
  return {
    reference: tags.find((tag) => !tag.endsWith(':latest')) ?? strings('RepoDigests', image.RepoDigests)[0],
    user: field('User', (user) => typeof user === 'string') ?? '',
    ports: Object.keys(field('ExposedPorts', isMap) ?? {}).map((port) => portOf(port, invalid)).sort((a, b) => a.port - b.port),
    volumes: [...new Set(volumes)].sort(),
    env: new Map(strings('Env').map((entry) => entry.split(/=(.*)/s, 2) as [string, string])),
    command: [...strings('Entrypoint'), ...strings('Cmd')],
    healthCheck: check.length === 0 ? undefined : kind === 'CMD-SHELL' ? ['/bin/sh', '-c', check.join(' ')] : check,
  };
}

function imageIn(text: string, invalid: (problem: string) => InputError): any {
  let images: any[];
  try {
    images = [JSON.parse(text)].flat();
  } catch {
    throw invalid(text.trim() === '' ? 'is empty' : 'is not JSON');
  }
  const problem = images.length === 1 ? problemOf(images[0]) : images.length === 0 ? 'has no image, so pull it first' : `has ${images.length} items, not one image`;
  if (problem !== undefined) {
    throw invalid(problem);
  }
  return images[0];
}

function problemOf(image: any): string | undefined {
  if (image?.State && image.Config) {
    return 'describes a container, not an image';
  }
  if (image?.schemaVersion) {
    return 'is the manifest or the index of an image, not its configuration';
  }
  if (image?.Layers && image.Digest) {
    return 'is from \'skopeo inspect\' without --config';
  }
  const system = image?.Os ?? image?.os;
  if (!isMap(image?.Config ?? image?.config) || (typeof system !== 'string' && !(image.RootFS ?? image.rootfs ?? image.RepoTags))) {
    return 'is not the configuration of an image';
  }
  return system && system !== 'linux' ? 'is not an image for Linux' : undefined;
}

function portOf(exposed: string, invalid: (problem: string) => InputError): ExposedPort {
  const [, number, protocol = 'tcp'] = /^(\d+)(?:\/(tcp|udp|sctp))?$/.exec(exposed.toLowerCase()) ?? [];
  const port = Number(number);
  if (!(port >= 1 && port <= 65535)) {
    throw invalid('has an invalid ExposedPorts');
  }
  return { port, protocol };
}
