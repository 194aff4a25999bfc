import { MeshError } from '#protocols/errors.ts';
import type { Checkout } from '../../review/checkout/checkout.ts';
import { Blame, type BlameParts } from './blame.ts';
import { type Commit, CommitGraph } from './commit-graph.ts';
import { countLines, Diffs } from './diffs.ts';
import type { Change, Culprit, Fix, History, HistoryOptions, HistoryOutcome, SkippedFix } from './history.ts';
import { MAX_BUGS_PER_COMMIT, MAX_COMMITS, MAX_FIXES } from './limits.ts';
import { type Link, Linker, listFixes } from './links.ts';
import { pickOtherChanges } from './other-changes.ts';
import { Repository } from './repository.ts';
import { classifyFix, drawSample, orderForSampling } from './sample.ts';
import { catchSkip, Skip } from './skip-reasons.ts';

const CONCURRENT_FIXES = 4;
const NOTHING = {
  scannedCommits: 0,
  isTruncated: false,
  examinedFixes: 0,
  olderFixes: 0,
  timeouts: 0,
  linked: [],
  others: [],
};

/**
 * Finds past fixes, the changes that introduced their bugs, and other changes to compare them with. Unless git times
 * out, the result depends only on the commits: not on the clock, the working tree or git's configuration.
 * @throws MeshError `usage` for an unknown revision, `git-failed`
 */
export async function searchHistory(checkout: Checkout, options: HistoryOptions): Promise<History> {
  const history = await catchSkip(search(await Repository.open(checkout, options.signal), options));
  if (!(history instanceof Skip)) return history;
  // Outside the examination of a fix, only the list of commits can fail in this way.
  const fix = 'Run `git gc` and try again, or run the command in a complete clone.';
  throw new MeshError('git-failed', { what: 'log', problem: history.message }, { fix });
}

async function search(repository: Repository, options: HistoryOptions): Promise<History> {
  const { isShallow, isPartial } = repository;
  const tip = await repository.findCommit(options.revision ?? 'HEAD');
  if (tip === undefined && options.revision !== undefined) throw toUnknownRevision(options.revision);
  if (tip === undefined) return { ...NOTHING, ...drawSample([], 0, 0), outcome: 'empty', isShallow, isPartial };

  const graph = await CommitGraph.read(repository, tip);
  const parts = { repository, graph, diffs: new Diffs(repository) };
  const announced = listFixes(graph);
  const recent = announced.slice(0, MAX_FIXES);
  const fixes = options.fixes?.length ? await resolveFixes(parts, options.fixes) : recent;
  const linker = new Linker(parts, await Blame.open(parts, tip));
  // Even if the user names the fixes, a change is "without a known fix" only after all fixes have been examined.
  const results = await linkAll(linker, options.others > 0 ? [...new Set([...fixes, ...recent])] : fixes, options);

  const links: Link[] = [];
  const skipped: SkippedFix[] = [];
  for (const fix of fixes) {
    const result = results.get(fix);
    if (result instanceof Skip) skipped.push({ commit: fix.sha, subject: fix.subject, reason: result.reason });
    else if (result !== undefined) links.push(result);
  }
  const culprits = orderForSampling(await groupByCulprit(parts.diffs, links));
  const isNamed = fixes !== recent;
  const sample = drawSample(culprits, options.culprits, isNamed ? fixes.length : MAX_BUGS_PER_COMMIT);
  const olderFixes = announced.length - recent.length;
  const others = await pickOtherChanges(parts, {
    count: options.others,
    culprits,
    excluded: new Set([...linker.suspected, ...links.flatMap(({ fix }) => [fix, graph.getMerge(fix) ?? fix])]),
    since: olderFixes > 0 ? (recent.at(-1)?.time ?? 0) : 0,
  });
  return {
    outcome: culprits.length > 0 ? 'found' : explainNoCulprit(repository, skipped),
    tip,
    isShallow,
    isPartial,
    scannedCommits: graph.commits.length,
    isTruncated: graph.isTruncated,
    examinedFixes: fixes.length,
    olderFixes: isNamed ? 0 : olderFixes,
    timeouts: repository.timeouts,
    groups: sample.groups,
    culprits: sample.culprits,
    linked: culprits,
    others: await Promise.all(others.map((commit) => toChange(parts.diffs, commit))),
    skipped: [...skipped, ...sample.skipped],
  };
}

async function resolveFixes({ repository, graph }: BlameParts, revisions: readonly string[]): Promise<Commit[]> {
  if (revisions.length > MAX_FIXES) {
    const problem = `${revisions.length} fixes exceed the limit of ${MAX_FIXES}`;
    throw new MeshError('usage', { problem }, { fix: 'Name fewer fixes.' });
  }
  const shas = new Set<string>();
  for (const revision of revisions) {
    const sha = await repository.findCommit(revision);
    if (sha === undefined) throw toUnknownRevision(revision);
    if (graph.get(sha) === undefined) {
      const problem = `the fix ${revision} is not among the last ${MAX_COMMITS} commits of this branch`;
      throw new MeshError('usage', { problem }, { fix: 'Check out a branch that contains the fix.' });
    }
    shas.add(sha);
  }
  return graph.commits.filter(({ sha }) => shas.has(sha));
}

function toUnknownRevision(revision: string): MeshError {
  const fix = 'Name a commit that `git log` shows. In a shallow clone, run `git fetch --unshallow` first.';
  return new MeshError('usage', { problem: `${revision} is not a commit of this repository` }, { fix });
}

async function linkAll(linker: Linker, fixes: readonly Commit[], { onProgress }: HistoryOptions) {
  const results = new Map<Commit, Link | Skip>();
  const pending = fixes.toReversed();
  const work = async () => {
    try {
      for (let fix = pending.pop(); fix !== undefined; fix = pending.pop()) {
        results.set(fix, await catchSkip(linker.link(fix)));
        onProgress?.({ done: results.size, total: fixes.length });
      }
    } finally {
      pending.length = 0;
    }
  };
  // After a failure, no git may still be running when the caller removes the scratch repository.
  const workers = Array.from({ length: CONCURRENT_FIXES }, work);
  await Promise.allSettled(workers);
  await Promise.all(workers);
  return results;
}

async function groupByCulprit(diffs: Diffs, links: readonly Link[]): Promise<Culprit[]> {
  const toFix = async ({ fix, confidence, reason, paths, origins }: Link): Promise<Fix> => ({
    ...(await toChange(diffs, fix)),
    kind: classifyFix((await diffs.listSources(fix)).flatMap(({ hunks }) => hunks)),
    confidence,
    reason,
    paths,
    ...(origins && { origins }),
  });
  const culprits: Culprit[] = [];
  for (const [commit, ofCulprit] of Map.groupBy(links, ({ culprit }) => culprit))
    culprits.push({ ...(await toChange(diffs, commit)), fixes: await Promise.all(ofCulprit.map(toFix)) });
  return culprits;
}

async function toChange(diffs: Diffs, commit: Commit): Promise<Change> {
  const { sha, parents, subject, message, time, pullRequest } = commit;
  const lines = countLines(await diffs.listFiles(commit));
  return {
    commit: sha,
    base: parents[0] ?? sha,
    subject,
    message,
    date: new Date(time).toISOString(),
    pullRequest,
    lines,
  };
}

function explainNoCulprit({ isShallow }: Repository, skipped: readonly SkippedFix[]): HistoryOutcome {
  if (isShallow) return 'shallow';
  if (skipped.some(({ reason }) => reason === 'missing-objects')) return 'partial';
  return skipped.every(({ reason }) => reason === 'not-a-bug') ? 'no-fixes' : 'no-links';
}
