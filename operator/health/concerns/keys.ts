import { CONCERN_IDS } from '#protocols/api/concern-ids.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { NodeCard, OfferedGeneral } from '#protocols/presence.ts';
import { DAY_MS } from '#protocols/time.ts';
import { mayVouch } from '#roles/policy/record-rights.ts';
import { type ConcernFacts, error, warning, withSubject } from './concern.ts';

/** Enough time to replace a key, even over holidays. */
export const KEY_EXPIRY_WARNING_MS = 14 * DAY_MS;

export function checkRefusedKeys({ self, refusedKeys: refused = [] }: ConcernFacts): Concern[] {
  return refused.map(({ about, service, origin, refusal }) => {
    const concern = error(about, `${service} rejects the key in ${origin}: ${refusal}`, replaceKeyFix(origin));
    // With two forges, the other one may have problems of its own.
    const reads = self.asksGitHub && self.forges?.length ? [] : ['polls', 'sweeps', 'reconciliation'];
    const calls = about === 'model' ? [CONCERN_IDS.failedModelCall] : [...reads, `publishing/${about}`, 'failing-work'];
    const explains = [...calls, `unavailable-services/${about}`, 'stalled-reviews', 'oldest-open-event'];
    return { ...withSubject(service, concern), explains };
  });
}

export function checkUnreadableChecks({ unreadableChecks = [] }: ConcernFacts): Concern[] {
  const [first, ...others] = unreadableChecks.toSorted();
  if (first === undefined) return [];
  const where = others.length === 0 ? first : `${first} and ${others.length} more`;
  const problem = `this node cannot read check runs in ${where}: it follows only commit statuses, and neither marks drafts ready nor merges`;
  const fix =
    'Use a GitHub App with the Checks permission, or a classic token: fine-grained tokens cannot read checks. See docs/forges.md.';
  return [warning('github', problem, fix)];
}

export function replaceKeyFix(origin: string): string {
  return origin.startsWith('$')
    ? `Set ${origin.slice(1)} to a valid key, and restart the node.`
    : `Write a valid key into ${origin}. No restart is needed.`;
}

export function checkExpiringKeys({ expiringKeys: expiring = [] }: ConcernFacts): Concern[] {
  return expiring
    .filter(({ leftMs }) => leftMs < KEY_EXPIRY_WARNING_MS)
    .map(({ about, name, expiresAt, leftMs, fix }) => {
      const day = new Date(expiresAt).toISOString().slice(0, 10);
      const concern =
        leftMs > 0 ? warning(about, `${name} expires on ${day}`, fix) : error(about, `${name} expired on ${day}`, fix);
      return withSubject(name, concern);
    });
}

/** Checked by aggregators, because only they know whether the org gets events from GitHub. */
export function checkGitHubCredentials({ self, members, servesGitHub }: ConcernFacts): Concern[] {
  if (!servesGitHub || usesOnlyGitea({ self, members })) return [];
  const withoutCredential = members
    .filter(({ live, presence }) => live && !presence.draining)
    .map(({ presence }) => presence.card)
    .filter(({ org, asksGitHub, generals }) => org === self.org && !asksGitHub && generals.some(needsForge));
  if (withoutCredential.length === 0) return [];
  // Every cluster shows this warning, and their Pods have the same names.
  const hasClusters = members.some(({ presence: { card } }) => card.org === self.org && card.cluster !== self.cluster);
  const names = withoutCredential
    .map(({ name, cluster }) => (hasClusters ? `${name} (cluster ${cluster})` : name))
    .sort();
  const problem = `there is no GitHub credential on ${names.join(', ')}: generals there cannot read diffs or write to GitHub`;
  const fix =
    'Set github.app or github.token on those nodes, and restart them. See docs/forges.md. For Gitea, set gitea.url and gitea.token. Without a forge, remove ingest.github.secrets from the aggregators.';
  return [warning('github', problem, fix)];
}

/** The credentials decide, because an install may have a webhook secret for GitHub that nobody asked for. */
export function usesOnlyGitea({ self, members }: Pick<ConcernFacts, 'self' | 'members'>): boolean {
  const cards = members.map(({ presence }) => presence.card).filter(({ org }) => org === self.org);
  return cards.some(({ forges }) => forges?.length) && !cards.some(({ asksGitHub }) => asksGitHub);
}

/** Only for GitHub, because an aggregator that serves Gitea always has a token. */
export function checkPermissionLookups({ self, members, servesGitHub, revocations }: ConcernFacts): Concern[] {
  if (!servesGitHub || !revocations?.isRequired) return [];
  const askers = members
    .map(({ presence }) => presence.card)
    .filter((card) => card.org === self.org && card.asksGitHub);
  if (askers.length === 0 || askers.some(mayVouch)) return [];
  const problem =
    'only generals have a GitHub credential, and their permission lookups do not count: nobody can approve, override or use another command';
  const fix = 'Set github.app or github.token on the orchestrators too (with Helm, in settings.ops), and restart them.';
  return [warning('github', problem, fix)];
}

/** Checked by the aggregators that have a Gitea token, because only they know that the org uses Gitea. */
export function checkGiteaCredentials({ self, members }: ConcernFacts): Concern[] {
  const hosts = self.roles.includes('aggregator') ? (self.forges ?? []) : [];
  const cards = members.flatMap(({ live, presence: { card } }) => (live && card.org === self.org ? [card] : []));
  return hosts.flatMap((host) => checkServedGenerals(host, cards));
}

function checkServedGenerals(host: string, cards: readonly NodeCard[]): Concern[] {
  const listOffered = (nodes: readonly NodeCard[]) =>
    new Set(
      nodes
        .filter(({ roles }) => roles.includes('general'))
        .flatMap(({ generals }) => generals.filter(needsForge).map(({ name }) => name)),
    );
  const unserved = listOffered(cards).difference(listOffered(cards.filter(({ forges }) => forges?.includes(host))));
  const problem = `tasks for ${host} are waiting: no node with a token for this host runs ${[...unserved].sort().join(', ')}`;
  const fix = 'Set gitea.url and gitea.token on the nodes of these generals, and restart them. See docs/forges.md.';
  return unserved.size === 0 ? [] : [warning('gitea', problem, fix)];
}

function needsForge({ name, reviews }: OfferedGeneral): boolean {
  return reviews === true || hasTrait(name, 'reviews-commits') || hasTrait(name, 'refines-issues');
}
