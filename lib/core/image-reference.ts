/** One part of a path: lower-case letters and digits, with single separators between them. */
const COMPONENT = '[a-z0-9]+(?:(?:\\.|_{1,2}|-+)[a-z0-9]+)*';
const DOMAIN_LABEL = '[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?';
/** A first part without a dot or a port is a folder of the default registry. */
const REGISTRY = `(?:localhost|${DOMAIN_LABEL}(?:\\.${DOMAIN_LABEL})+|${DOMAIN_LABEL}(?=:)|\\[[A-Fa-f0-9:]+\\])(?::[0-9]+)?`;
const PATH = `${COMPONENT}(?:/${COMPONENT})*`;
const REFERENCE = new RegExp(`^(?<name>(?:(?<registry>${REGISTRY})/)?(?<path>${PATH}))(?::(?<tag>[A-Za-z0-9_][A-Za-z0-9._-]{0,127}))?(?:@(?<digest>sha256:[a-f0-9]{64}))?$`);
const REGISTRY_ALONE = new RegExp(`^${REGISTRY}$`);
const REGISTRY_AND_FOLDER = new RegExp(`^${REGISTRY}(?:/${PATH})?$`);
/** Without tag and digest. */
const MAX_NAME_LENGTH = 255;
/** The registry of images that name none, and its path for official images. */
const DEFAULT_REGISTRY = 'docker.io';
const DEFAULT_FOLDER = 'library/';

const partsOf = (image: string) => REFERENCE.exec(image)?.groups;

/** The parts of an image reference. */
export interface ImageReference {
  readonly tag?: string;
  readonly digest?: string;
}

/** Reads `[registry[:port]/]path[:tag][@digest]`. @see https://github.com/distribution/reference */
export function parseImage(value: string): ImageReference | undefined {
  const parts = partsOf(value);
  return parts !== undefined && parts.name.length <= MAX_NAME_LENGTH ? { tag: parts.tag, digest: parts.digest } : undefined;
}

/** Whether a value is the host of a registry, with an optional port. */
export function isRegistry(value: unknown): boolean {
  return typeof value === 'string' && REGISTRY_ALONE.test(value);
}

/** Whether a value is a registry, with an optional path. */
export function isRegistryFolder(value: unknown): boolean {
  return typeof value === 'string' && REGISTRY_AND_FOLDER.test(value);
}

/** Splits an image reference into its registry and the rest. */
function splitRegistry(image: string): { readonly registry: string; readonly inside: string } {
  const { registry, path = '' } = partsOf(image) ?? {};
  return registry === undefined
    ? { registry: DEFAULT_REGISTRY, inside: path.includes('/') ? image : `${DEFAULT_FOLDER}${image}` }
    : { registry, inside: image.slice(registry.length + 1) };
}

/**
 * Returns the image in the mirror of its registry, with the same path, tag and digest, and the original registry. Without a mirror, the image is
 * unchanged.
 */
export function mirrored(image: string, mirrors: { [registry: string]: string }): { readonly image: string; readonly registry?: string } {
  const { registry, inside } = splitRegistry(image);
  const mirror = mirrors[registry];
  return mirror === undefined || image.startsWith(`${mirror}/`) ? { image } : { image: `${mirror}/${inside}`, registry };
}
