import type { BlameParts } from './blame.ts';
import type { Commit } from './commit-graph.ts';
import { countLines, exceeds } from './diffs.ts';
import type { Culprit } from './history.ts';
import { MAX_CHANGE, MAX_OTHER_CANDIDATES, MIN_OTHER_AGE_MS } from './limits.ts';
import { isImport, isMechanical, isSyncMerge } from './messages.ts';
import { catchSkip, Skip } from './skip-reasons.ts';
import { isDataPath } from './source-code.ts';

export interface OtherChangesOptions {
  readonly count: number;
  /** All culprits, in their order. */
  readonly culprits: readonly Culprit[];
  /** Commits that a fix points to, and the fixes of the culprits. */
  readonly excluded: ReadonlySet<Commit>;
  /** An older change may have a fix that was not examined. */
  readonly since: number;
}

/** The first culprits define the period and the size, however many of them a user asks for. */
const SAMPLE_SIZE = 20;
/** Unless the median culprit is smaller. */
const MIN_SOURCE_LINES = 20;

/** Picks changes of code that resemble the culprits in age and size, and that no known fix points to. */
export async function pickOtherChanges(parts: BlameParts, options: OtherChangesOptions): Promise<Commit[]> {
  const sample = options.culprits.slice(0, SAMPLE_SIZE);
  if (sample.length === 0) return [];
  const times = sample.map(({ date }) => Date.parse(date));
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const distance = ({ time }: Commit) => Math.max(from - time, time - to, 0);
  // The order of hashes spreads the picks over the period, and is the same in every clone.
  const candidates = listCandidates(parts, options).sort(
    (a, b) => distance(a) - distance(b) || (a.sha < b.sha ? -1 : 1),
  );
  const sizes = sample.map(({ lines }) => lines).sort((a, b) => a - b);
  const minLines = Math.min(MIN_SOURCE_LINES, sizes[Math.floor((sizes.length - 1) / 2)] ?? 1);
  // Where all bugs are in settings, as in a repository of manifests, those are the code.
  const countsData = sample.every(({ fixes }) => fixes.every(({ paths }) => paths.every(isDataPath)));
  const picked: Commit[] = [];
  for (const commit of candidates.slice(0, MAX_OTHER_CANDIDATES)) {
    if (picked.length >= options.count) break;
    const lines = await catchSkip(countCodeLines(parts, commit, countsData));
    if (!(lines instanceof Skip) && lines >= minLines) picked.push(commit);
  }
  return picked;
}

function listCandidates({ graph }: BlameParts, { excluded, since }: OtherChangesOptions): Commit[] {
  const [newest, oldest] = [graph.commits[0]?.time ?? 0, graph.commits.at(-1)?.time ?? 0];
  // In a young repository, the last quarter of its life is too recent.
  const until = newest - Math.min(MIN_OTHER_AGE_MS, (newest - oldest) / 4);
  const isWholeChange = (commit: Commit) =>
    commit.parents.length > 1
      ? !isSyncMerge(commit.message)
      : commit.parents.length === 1 && graph.getMerge(commit) === undefined;
  return graph.commits
    .filter((commit) => commit.time >= since && commit.time <= until && isWholeChange(commit))
    .filter((commit) => !excluded.has(commit) && !graph.isUndone(commit) && graph.listReverted(commit).length === 0)
    .filter(({ subject }) => !isMechanical(subject) && !isImport(subject));
}

/** Returns 0 for a change that is too large. */
async function countCodeLines({ diffs }: BlameParts, commit: Commit, countsData: boolean): Promise<number> {
  if (exceeds(await diffs.listFiles(commit), MAX_CHANGE)) return 0;
  return countLines((await diffs.listSources(commit)).filter(({ path }) => countsData || !isDataPath(path)));
}
