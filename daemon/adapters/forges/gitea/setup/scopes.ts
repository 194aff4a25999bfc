import { hasCategory } from '#protocols/errors.ts';
import type { TokenCheck } from '#roles/ports/forge/forge-setup.ts';
import { probe } from '../../shared/probe.ts';
import { type RestApi, splitRepository } from '../../shared/rest.ts';

/**
 * Gitea does not report a token's scopes, but checks them before validating a request. The writes omit required
 * fields, so they create nothing. Reading the repository has already proved `read:repository`.
 */
const PROBES = {
  'read:issue': 'GET /repos/{owner}/{repo}/labels',
  'write:issue': 'POST /repos/{owner}/{repo}/issues',
  'write:repository': 'POST /repos/{owner}/{repo}/pulls',
  'read:organization': 'GET /orgs/{owner}',
} as const;
type Scope = keyof typeof PROBES;

const EFFECT_SCOPES: Readonly<Record<string, readonly Scope[]>> = {
  // A reply in a thread is a review.
  comments: ['write:issue', 'write:repository'],
  // A remark is resolved by editing it as a comment.
  reviews: ['write:issue', 'write:repository'],
  labels: ['write:issue'],
  issues: ['write:issue'],
  checks: ['write:repository'],
  pullRequests: ['write:repository'],
  // A reaction guards against merging twice.
  merges: ['write:issue', 'write:repository'],
};

/** Scopes apply to all repositories alike, so each is tried once. */
export function createGiteaTokenCheck(api: RestApi, signal: AbortSignal): TokenCheck {
  const granted = new Set<Scope>();
  return async ({ name }, effects) => {
    const { owner, repo } = splitRepository(name);
    const isMissing = async (scope: Scope) => {
      if (granted.has(scope)) return false;
      const route = PROBES[scope];
      const refusal = await probe(api.request(route, route.includes('{repo}') ? { owner, repo } : { owner }, signal));
      if (hasCategory(refusal, 'forbidden') && /required scope/.test(refusal?.message ?? '')) return true;
      granted.add(scope);
      return false;
    };
    const needed = new Set(effects.flatMap((effect) => EFFECT_SCOPES[effect] ?? []));
    if (!needed.has('write:issue')) needed.add('read:issue');
    const missing: string[] = [];
    for (const scope of needed) if (await isMissing(scope)) missing.push(scope);
    const warning = 'The token has no read:organization scope, so team members may be treated as external contributors';
    return { missing, warnings: (await isMissing('read:organization')) ? [warning] : [] };
  };
}
