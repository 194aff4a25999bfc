/** `billing-v1.5.0`, `billing/v1.5.0`, `@acme/billing@1.5.0`, or a version alone. */
const TAG = /^(?:(.+?)[-_/@])??v?(\d+\.\d.*)$/;
/** An npm scope, or a directory for all components. Any other directory may tell two components apart. */
const COMMON_PARENT = /^(?:@[^/]+|apps|cmd|packages|services)\//;

export function readVersion(tag: string): string | undefined {
  return TAG.exec(tag)?.[2];
}

export function readPrefix(tag: string): string | undefined {
  return TAG.exec(tag)?.[1];
}

/** A prefix tells components apart only if there are several. The only one, such as `release`, is a convention. */
export function findSolePrefix(tags: readonly string[]): string | undefined {
  const [first, ...others] = new Set(tags.flatMap((tag) => readPrefix(tag) ?? []));
  // `charts-1.5.0` beside `v1.5.0` is another component.
  const versions = tags.flatMap((tag) => readVersion(tag) ?? []);
  return others.length === 0 && new Set(versions).size === versions.length ? first : undefined;
}

/** Whether a tag of a monorepo marks this version of an image. `billing` is not `billing-worker`. */
export function isTagOf(tag: string, image: string, version: string): boolean {
  const [, prefix, tagged] = TAG.exec(tag) ?? [];
  if (prefix === undefined || tagged !== readVersion(version)) return false;
  return `/${image}`.endsWith(`/${prefix.toLowerCase().replace(COMMON_PARENT, '')}`);
}
