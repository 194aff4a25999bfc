import { listReviewStates, type ReviewStateParts } from '#agents/review/queries/review-state.ts';
import { getSubjectRepository } from '#agents/review/tables/pulls.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { sumBy } from '#lib/sum.ts';
import { MAX_PAGE_ITEMS, type Page } from '#protocols/api/page.ts';
import type { RepositoriesView, RepositoryLine, RepositoryPoll } from '#protocols/api/repositories.ts';
import type { SubjectLine } from '#protocols/api/results.ts';
import { countSerious, hasUnknownSerious } from '#protocols/display/results-text.ts';
import { SERIOUS_PLACES } from '#protocols/display/statuses.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { compareText } from '#protocols/ids.ts';
import type { NodeCard, PollReport } from '#protocols/presence.ts';
import { REVIEW_CAUSES } from '#protocols/work/review-state.ts';
import { digestRepositoryName } from '#roles/policy/repository-digest.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
import { resolveKeyName, resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { loadMergedOverrides } from '../results/head-overrides.ts';
import { type SubjectSearchParts, searchSubjects } from '../results/subject-search.ts';

export interface RepositoryFacts {
  readonly self: NodeCard;
  /** All polls of this node, of which its presence may have only a part. */
  readonly polls: readonly PollReport[];
  readonly members: readonly Member[];
  /** Pull requests with an open serious finding. Absent: they are not counted. */
  readonly unfixed?: Page<SubjectLine>;
  /** Merged pull requests with a dismissed serious finding. */
  readonly dismissed?: Page<SubjectLine>;
}

interface Repository extends Pick<RepositoryLine, 'name' | 'webhookAt' | 'eventAt'> {
  /** The name in its subjects (W1). */
  readonly knownAs: string;
  /** An aggregator may poll it by a former name. */
  readonly names: readonly string[];
}

interface NamedPoll {
  readonly digest: string;
  readonly name: string | undefined;
  readonly poll: RepositoryPoll;
}

/** One working aggregator is enough. */
const BEST_FIRST: readonly RepositoryPoll['state'][] = ['ok', 'unreported', 'starting', 'failed', 'offline'];

/** Lists the repositories that have sent an event, or that an aggregator of the org polls. */
export async function loadRepositoriesView(facts: RepositoryFacts, parts: ReviewStateParts): Promise<RepositoriesView> {
  const heard = await listHeard(parts.tables);
  // A current name takes precedence over the former name of another repository.
  const byDigest = new Map([
    ...heard.flatMap((each) => each.names.map((name) => [digestRepositoryName(name), each] as const)),
    ...heard.map((each) => [digestRepositoryName(each.name), each] as const),
  ]);
  const polls = listPolls(facts).sort(comparePolls);
  for (const { digest, name } of polls) {
    if (name !== undefined && !byDigest.has(digest)) byDigest.set(digest, { name, knownAs: name, names: [] });
  }
  const pollsOf = Map.groupBy(polls, ({ digest }) => byDigest.get(digest));
  const { items, cut } = await listReviewStates(parts);
  const reviewsOf = groupByRepository(items);
  const unfixedOf = groupByRepository(facts.unfixed?.items ?? []);
  const dismissedOf = groupByRepository((facts.dismissed?.items ?? []).flatMap(listSeriousDismissals));
  const overriddenOf = groupByRepository(await loadMergedOverrides(parts));
  const repositories = [...new Set(byDigest.values())].map((repository): RepositoryLine => {
    const { name, knownAs, webhookAt, eventAt } = repository;
    const pulls: RepositoryLine['pulls'] = {};
    for (const { state } of reviewsOf.get(knownAs) ?? []) pulls[state] = (pulls[state] ?? 0) + 1;
    const serious = countSeriousFindings(unfixedOf.get(knownAs) ?? []);
    const unknown = unfixedOf.get(knownAs)?.filter(hasUnknownSerious).length || undefined;
    const details = omitUndefined({
      unknown,
      dismissed: dismissedOf.get(knownAs),
      overridden: overriddenOf.get(knownAs),
    });
    const offline = reviewsOf.get(knownAs)?.filter(({ cause }) => cause === REVIEW_CAUSES.offline) ?? [];
    const waiting = offline.length > 0 && { waitingForOfflineNode: offline.length };
    const poll = pollsOf.get(repository)?.[0]?.poll;
    return { name, poll, webhookAt, eventAt, pulls, ...waiting, serious, ...details };
  });
  return {
    repositories: repositories.sort((a, b) => compareText(a.name.toLowerCase(), b.name.toLowerCase())),
    unnamed: new Set(pollsOf.get(undefined)?.map(({ digest }) => digest)).size,
    cut: cut || facts.unfixed?.next !== undefined || facts.dismissed?.next !== undefined,
  };
}

export function searchUnfixedPulls(parts: SubjectSearchParts): Promise<Page<SubjectLine>> {
  return searchSubjects({ type: 'pull-request', severity: 'high', unfixed: true, limit: MAX_PAGE_ITEMS }, parts);
}

export function searchDismissedPulls(parts: SubjectSearchParts): Promise<Page<SubjectLine>> {
  const query = { type: 'pull-request', status: 'merged', severity: 'high', dismissed: true } as const;
  return searchSubjects({ ...query, limit: MAX_PAGE_ITEMS }, parts);
}

function groupByRepository<T extends { readonly subject: string }>(items: readonly T[]): Map<string, T[]> {
  return Map.groupBy(items, ({ subject }) => getSubjectRepository(subject));
}

function listSeriousDismissals({ subject, dismissed = [] }: SubjectLine): NonNullable<RepositoryLine['dismissed']> {
  return dismissed.flatMap((each) => (isAtLeast(each.severity, 'high') ? { subject, ...each } : []));
}

function countSeriousFindings(pulls: readonly SubjectLine[]): RepositoryLine['serious'] {
  const counts = SERIOUS_PLACES.flatMap(([wanted]) => {
    const count = sumBy(pulls, ({ status, findings }) => (status === wanted ? countSerious(findings) : 0));
    return count > 0 ? [[wanted, count] as const] : [];
  });
  return counts.length > 0 ? Object.fromEntries(counts) : undefined;
}

/** A repository replaces a deleted one of the same name. */
async function listHeard(tables: Tables): Promise<Repository[]> {
  const rows = (await listConnections(tables)).toSorted(([, a], [, b]) => a.at - b.at);
  const newest = new Map(rows.map(([key, row]) => [row.name.toLowerCase(), { key, ...row }]));
  return [...newest.values()].map(({ key, name, names, at, webhookAt }) => {
    const knownAs = resolveKeyName(key, tables) ?? resolveKnownName(name, tables);
    return { name, names, knownAs, eventAt: at, webhookAt: webhookAt || undefined };
  });
}

/** A card has the digests of all polled repositories. Its health has reports for as many as fit. */
function listPolls({ self, polls, members }: RepositoryFacts): NamedPoll[] {
  const others = members
    .filter(({ peer, presence }) => peer !== self.peer && presence.card.org === self.org)
    .map(({ live, presence: { card, health } }) => ({ card, live, reports: health?.polls ?? [] }));
  return [{ card: self, live: true, reports: polls }, ...others].flatMap(({ card, live, reports }) => {
    const byDigest = new Map(reports.map((report) => [digestRepositoryName(report.repository), report]));
    return (card.polls ?? []).map((digest) => {
      const report = byDigest.get(digest);
      const state = live ? describePoll(report) : 'offline';
      return { digest, name: report?.repository, poll: { node: card.name, state, at: report?.at } };
    });
  });
}

function describePoll(report: PollReport | undefined): RepositoryPoll['state'] {
  if (report === undefined) return 'unreported';
  if (report.isFailing) return 'failed';
  return report.at === undefined ? 'starting' : 'ok';
}

function comparePolls({ poll: a }: NamedPoll, { poll: b }: NamedPoll): number {
  return BEST_FIRST.indexOf(a.state) - BEST_FIRST.indexOf(b.state) || (b.at ?? 0) - (a.at ?? 0);
}
