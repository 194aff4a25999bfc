import { MeshError } from '#protocols/errors.ts';

export interface ImagePolicy {
  /** Patterns with `*`. One without a tag matches every tag. */
  readonly images: readonly string[];
  /** Replaces `docker.io`. */
  readonly mirror?: string | undefined;
}

const HUB = 'docker.io';

/**
 * Returns the name under which the cluster pulls an image that a repository needs.
 * @throws MeshError `sandbox-unavailable` if the operator does not allow it
 */
export function resolveImage(image: string, { images, mirror }: ImagePolicy): string {
  const name = qualify(image);
  if (!images.some((pattern) => toRegExp(pattern).test(name))) {
    const fix = `Add ${name.replace(/(?::[^/:@]+)?(?:@.*)?$/, '')} to sandbox.jobs.images of the node, or name an allowed image in \`.mindmesh.yaml\`.`;
    throw new MeshError('sandbox-unavailable', { problem: `the image ${image} is not allowed` }, { fix });
  }
  return mirror !== undefined && name.startsWith(`${HUB}/`) ? `${mirror}${name.slice(HUB.length)}` : name;
}

/** Adds what container runtimes assume: `node` is `docker.io/library/node`. */
function qualify(image: string): string {
  const [first = '', ...rest] = image.split('/');
  const hasHost = rest.length > 0 && /[.:]|^localhost$/.test(first);
  if (hasHost && first !== HUB && first !== `index.${HUB}`) return image;
  const path = hasHost ? rest.join('/') : image;
  return `${HUB}/${path.includes('/') ? '' : 'library/'}${path}`;
}

function toRegExp(pattern: string): RegExp {
  if (pattern === '*') return /^/;
  const parts = qualify(pattern).split('*');
  // In a host name, `*` must not match the path of another host.
  const source = parts.map(RegExp.escape).reduce((start, part, index) => {
    const isInHost = !parts.slice(0, index).join('').includes('/');
    return `${start}${isInHost ? '[^/]*' : '.*'}${part}`;
  });
  return new RegExp(`^${source}(?::[^/:@]+)?(?:@[^/]+)?$`);
}
