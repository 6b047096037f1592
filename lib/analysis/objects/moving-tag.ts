/** The names of branches, channels and stages, and what a variable without a value leaves in a template. */
const CHANNELS = `alpha beta canary current dev develop development edge head insiders latest local lts main mainline
  master next nightly preview prod production rc release rolling snapshot stable staging testing tip trunk unstable
  null undefined`
  .split(/\s+/);
/** The base, the runtime or the architecture of an image. Its version isn't that of the program. */
const VARIANTS = `alpine amd apache arm bookworm bullseye debian distroless fpm jammy jdk jre management noble pg php
  python slim trixie ubi ubuntu`.split(/\s+/);
/** A part of a version, a date or a build number, or the hash of a commit. */
const FIXED = /\d|^[a-f]{7,}$/;

/** Whether each push replaces the image of a tag by convention, as with `latest`, `main` or `stable-alpine`. */
export function isMovingTag(tag: string): boolean {
  const parts = tag.toLowerCase().split(/[-_]/).filter((part) => !VARIANTS.includes(part.replace(/[\d.]+$/, '')));
  return !parts.some((part) => FIXED.test(part)) && (parts.length === 0 || parts.some((one) => CHANNELS.includes(one)));
}
