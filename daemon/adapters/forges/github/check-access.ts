import { BoundedMap } from '#lib/bounded-map.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode, type MeshError } from '#protocols/errors.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Secret } from '../../../node/config/secret.ts';
import type { GitHub } from './client.ts';

/** Refused requests count against the rate limit, but an App may be granted the permission at any time. */
const RETRY_MS = 15 * 60_000;
const MAX_REPOSITORIES = 1_000;
const CHECKS_ROUTE = /^GET .*\/check-(?:runs|suites)$/;

/**
 * Returns a client that remembers where GitHub refuses to list check runs and suites, as it does for every fine-grained
 * token in a private repository. It rethrows the error without a request until the key changes or `RETRY_MS` passes.
 */
export function rememberCheckRefusals(
  github: GitHub,
  key: Pick<Secret, 'state'>,
  runtime: Pick<Runtime, 'monotonic' | 'log'>,
): GitHub {
  const remember = (repository: string, error: MeshError) => {
    key.state.checkRefusals ??= new BoundedMap(MAX_REPOSITORIES);
    const refusals = key.state.checkRefusals;
    if (!refusals.has(repository))
      runtime.log.warn({ repository, problem: error.message }, 'cannot read check runs; using only commit statuses');
    refusals.set(repository, { error, retryAt: runtime.monotonic() + RETRY_MS });
  };
  return {
    request: async (route, parameters, signal) => {
      if (!CHECKS_ROUTE.test(route)) return github.request(route, parameters, signal);
      const repository = `${parameters?.owner}/${parameters?.repo}`.toLowerCase();
      const known = key.state.checkRefusals?.get(repository);
      if (known !== undefined && runtime.monotonic() < known.retryAt) throw known.error;
      try {
        const reply = await github.request(route, parameters, signal);
        key.state.checkRefusals?.delete(repository);
        return reply;
      } catch (error) {
        if (hasCode(error, 'github-forbidden')) remember(repository, error);
        throw error;
      }
    },
  };
}

/** Returns an empty list that is marked as incomplete if the credential may not read checks. */
export async function ifChecksReadable<T>(request: Promise<Listing<T>>): Promise<Listing<T>> {
  return (await ignoreError(request, (error) => hasCode(error, 'github-forbidden'))) ?? { items: [], cut: true };
}
