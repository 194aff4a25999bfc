import { spawnSync } from 'node:child_process';

export interface ImageReference {
  /** Host, with its port if it has one. */
  readonly registry: string;
  readonly repository: string;
  readonly tag: string;
}

// https://github.com/distribution/reference/blob/main/reference.go
const PATH_COMPONENT = '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*';
const HOST = String.raw`(?:[a-zA-Z0-9][a-zA-Z0-9.-]*|\[[a-fA-F0-9:]+\])(?::\d+)?`;
const REFERENCE = new RegExp(String.raw`^(${HOST})/(${PATH_COMPONENT}(?:/${PATH_COMPONENT})*):(\w[\w.-]{0,127})$`);

/** Parses `REGISTRY/NAME:TAG`. The registry is required: without one, skopeo would publish on Docker Hub. */
export function parseReference(text: string): ImageReference | undefined {
  const [, registry = '', repository = '', tag = ''] = REFERENCE.exec(text) ?? [];
  return /[.:]|^localhost$/.test(registry) ? { registry, repository, tag } : undefined;
}

export function formatReference({ registry, repository, tag }: ImageReference): string {
  return `${registry}/${repository}:${tag}`;
}

/**
 * Pushes a docker archive with the credentials of `skopeo login` or `docker login`. Progress goes to standard error.
 * @returns the failure and its fix, or undefined once the registry has the image
 */
export function pushImage(archive: string, target: ImageReference): string | undefined {
  const name = formatReference(target);
  const args = ['copy', '--retry-times', '2', `docker-archive:${archive}`, `docker://${name}`];
  const { status, stderr, error } = spawnSync('skopeo', args, {
    encoding: 'utf8',
    stdio: ['ignore', process.stderr, 'pipe'],
  });
  if (status === 0) return undefined;
  const reason = error?.message ?? stderr.trim();
  return `cannot push ${name}: ${reason}\n${suggestFix(reason, target)}`;
}

function suggestFix(reason: string, { registry, repository }: ImageReference): string {
  if (/unauthorized|authentication required|access .*denied|denied:|username\/password/i.test(reason)) {
    return `Sign in as a user who may write ${repository}: skopeo login ${registry}`;
  }
  if (reason.includes('unknown authority')) {
    return `Save the registry's CA certificate as ~/.config/containers/certs.d/${registry}/ca.crt`;
  }
  if (reason.includes('HTTP response to HTTPS client')) {
    const entry = `[[registry]]\nlocation = "${registry}"\ninsecure = true`;
    return `The registry has no TLS. To accept that, add to ~/.config/containers/registries.conf:\n${entry}`;
  }
  return `Check that https://${registry}/v2/ is reachable and accepts the repository ${repository}, then repeat the command.`;
}
