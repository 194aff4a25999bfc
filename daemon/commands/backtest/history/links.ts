import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import type { Blame, BlamedLine, BlameParts } from './blame.ts';
import type { Commit, CommitGraph } from './commit-graph.ts';
import { exceeds, type SourceChange } from './diffs.ts';
import type { Confidence } from './history.ts';
import { MAX_CHANGE, MAX_FIX } from './limits.ts';
import { announcesFix, explainsRevert, isImport, isSyncMerge, listNamedCulprits } from './messages.ts';
import { Skip } from './skip-reasons.ts';
import { isCode, isSourcePath } from './source-code.ts';
import { findSuspects, isIncidental, type Suspects } from './suspect-lines.ts';

/** Says that `culprit` introduced the bug that `fix` corrected. */
export interface Link {
  readonly fix: Commit;
  /** The change to review: a commit, or the merge of its branch. */
  readonly culprit: Commit;
  readonly confidence: Confidence;
  readonly reason: string;
  readonly paths: readonly string[];
  readonly origins?: readonly string[];
}

interface NamedCulprit extends Pick<Link, 'confidence' | 'reason'> {
  readonly commit: Commit;
}

/** A link by blame is likely if the fix is this small, mostly replaces code, and replaces that of one change. */
const LIKELY = { maxLines: 40, maxAddedPerChanged: 8, minShare: 2 / 3 } as const;

/** Returns the commits that fix a bug according to their messages, the newest first. */
export function listFixes(graph: CommitGraph): Commit[] {
  const fixes = graph.commits.filter((commit) => {
    const reverted = graph.listReverted(commit);
    // The revert of a revert applies a change again.
    if (reverted.length > 0) return reverted.every((each) => graph.listReverted(each).length === 0);
    return commit.parents.length > 0 && !isSyncMerge(commit.message) && announcesFix(commit.message);
  });
  // The commits of a branch are more precise than its merge, unless the merge names the culprit.
  const merges = new Set(fixes.map((fix) => graph.getMerge(fix)));
  return fixes.filter((fix) => !merges.has(fix) || listNamedCulprits(fix.message).length > 0);
}

/** Links fixes to the changes that introduced their bugs. */
export class Linker {
  /** Every commit that a fix points to, however weakly, and the merges of their branches. */
  readonly suspected = new Set<Commit>();
  readonly #parts: BlameParts;
  readonly #blame: Blame;

  constructor(parts: BlameParts, blame: Blame) {
    this.#parts = parts;
    this.#blame = blame;
  }

  /** @throws Skip */
  async link(fix: Commit): Promise<Link> {
    const { graph, diffs } = this.#parts;
    const [base] = fix.parents;
    if (base === undefined) throw this.#skipRoot();
    if (graph.isUndone(fix)) throw new Skip('reverted');
    const named = await this.#findNamed(fix, base);
    const files = (await diffs.listFiles(fix)).filter(({ path }) => isSourcePath(path));
    if (exceeds(files, named === undefined ? MAX_FIX : MAX_CHANGE)) throw new Skip('fix-too-large');
    const sources = await diffs.listSources(fix);
    if (sources.length === 0) throw new Skip('not-a-bug');
    if (named === undefined) return this.#linkByBlame(fix, base, sources);
    const culprit = await this.#chooseChange(named.commit, fix);
    return { fix, culprit, confidence: named.confidence, reason: named.reason, paths: sources.map(({ path }) => path) };
  }

  async #findNamed(fix: Commit, base: string): Promise<NamedCulprit | undefined> {
    const { graph, repository } = this.#parts;
    const blamed = listNamedCulprits(fix.message).flatMap(({ target, quote }): NamedCulprit[] => {
      const commit = graph.find(target);
      return commit === undefined ? [] : [{ commit, confidence: 'named', reason: `the fix's message says "${quote}"` }];
    });
    // Teams also revert changes that work but that they do not want.
    const reverted = graph
      .listReverted(fix)
      .map(
        (commit): NamedCulprit =>
          explainsRevert(fix.message)
            ? { commit, confidence: 'named', reason: `the fix reverts ${abbreviate(commit)}` }
            : { commit, confidence: 'possible', reason: `the fix reverts ${abbreviate(commit)}, but does not say why` },
      );
    const named = [...reverted, ...blamed];
    for (const { commit } of named) this.#suspect(commit);
    for (const each of named)
      if ((await repository.query(['merge-base', '--is-ancestor', each.commit.sha, base])) !== undefined) return each;
    return undefined;
  }

  async #linkByBlame(fix: Commit, base: string, sources: readonly SourceChange[]): Promise<Link> {
    const { graph, diffs } = this.#parts;
    const suspects = findSuspects(sources);
    const blamed = await this.#blame.trace(base, suspects.lines);
    for (const { sha } of blamed) this.#suspect(graph.get(sha));
    const ofBranch = this.#findMostLines(blamed, (commit) => graph.getMerge(commit) ?? commit);
    const ofCommit = this.#findMostLines(ofBranch, (commit) => commit);
    const [first] = ofCommit;
    if (first === undefined) throw new Skip('no-culprit');
    const author = graph.get(first.sha);
    if (author === undefined) throw new Skip('beyond-history');
    const culprit = await this.#chooseChange(author, fix);
    const lines = culprit === author ? ofCommit : ofBranch;
    const isBystander = isIncidental(await diffs.listSources(culprit), sources);
    const place = `${first.path}:${first.number} at ${abbreviate({ sha: base })}`;
    const isBlamed = ({ oldPath }: SourceChange) => Number(lines.some(({ path }) => path === oldPath));
    return {
      fix,
      culprit,
      confidence: isBystander ? 'possible' : rateBlame(lines.length, suspects, sources),
      reason: `${describeShare(lines.length, suspects)} (${place})${isBystander ? ', but edited another part than the fix' : ''}`,
      paths: sources.toSorted((a, b) => isBlamed(b) - isBlamed(a)).map(({ path }) => path),
      origins: [...new Set(lines.map(({ origin }) => origin))],
    };
  }

  /** Returns the lines of the change that wrote the most; of several, those of the newest. */
  #findMostLines(lines: readonly BlamedLine[], toChange: (commit: Commit) => Commit): readonly BlamedLine[] {
    const groups = Map.groupBy(lines, ({ sha }) => {
      const commit = this.#parts.graph.get(sha);
      return commit && toChange(commit);
    });
    const ranked = [...groups].sort(([a, ofA], [b, ofB]) => ofB.length - ofA.length || (b?.time ?? 0) - (a?.time ?? 0));
    return ranked[0]?.[1] ?? [];
  }

  /** A team reviews a branch as a whole. Only if that is too large, the commit is reviewed alone. */
  async #chooseChange(author: Commit, fix: Commit): Promise<Commit> {
    const { graph, diffs } = this.#parts;
    if (author.parents.length === 0) throw this.#skipRoot();
    if (isImport(author.subject)) throw new Skip('initial-import');
    const merge = graph.getMerge(author);
    if (merge !== undefined && merge === graph.getMerge(fix)) throw new Skip('same-branch');
    const isBranch = merge !== undefined && (await this.#precedes(merge, fix));
    for (const change of isBranch ? [merge, author] : [author]) {
      const files = await diffs.listFiles(change);
      if (files.length > 0 && !exceeds(files, MAX_CHANGE)) return change;
    }
    throw new Skip((await diffs.listFiles(author)).length === 0 ? 'no-culprit' : 'culprit-too-large');
  }

  /** A merge that already contains the fix has no bug to find. */
  async #precedes(merge: Commit, fix: Commit): Promise<boolean> {
    return (await this.#parts.repository.query(['merge-base', '--is-ancestor', fix.sha, merge.sha])) === undefined;
  }

  /** Git attributes all older lines to the boundary of a shallow clone, which looks like a first commit. */
  #skipRoot(): Skip {
    return new Skip(this.#parts.repository.isShallow ? 'beyond-history' : 'initial-import');
  }

  #suspect(commit: Commit | undefined): void {
    for (let each = commit; each !== undefined; each = this.#parts.graph.getMerge(each)) this.suspected.add(each);
  }
}

function rateBlame(written: number, { kind, lines }: Suspects, sources: readonly SourceChange[]): Confidence {
  const diff = sources.flatMap(({ hunks }) => hunks.flatMap((hunk) => hunk.lines));
  const added = sumBy(diff, (line) => Number(line.startsWith('+') && isCode(line.slice(1))));
  const isLikely =
    kind === 'changed' &&
    added + lines.length <= LIKELY.maxLines &&
    added <= lines.length * LIKELY.maxAddedPerChanged &&
    written >= lines.length * LIKELY.minShare;
  return isLikely ? 'likely' : 'possible';
}

function describeShare(written: number, { kind, lines: { length } }: Suspects): string {
  const all = length === 1 ? 'the line' : `${written} of the ${plural(length, 'line')}`;
  return `wrote ${all} ${kind === 'changed' ? 'that the fix changed' : 'next to the code that the fix added'}`;
}

function abbreviate({ sha }: Pick<Commit, 'sha'>): string {
  return sha.slice(0, 8);
}
