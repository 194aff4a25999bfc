import { asObject, parseJson } from '#lib/json.ts';
import type { CodeChange, CodeRead } from '#protocols/work/code-read.ts';
import type { Syncs } from '../cluster/rollouts/rollout.ts';
import { isNameOf, listCommits, type SeenChanges } from './seen-changes.ts';

export type SeenChangesAndCode = SeenChanges & { readonly codeRead: readonly CodeRead[] };
/** A rollout or a sync. */
type Transition = Syncs['applied'][number];

/** The listed changes between two commits. `isUndone` marks those that only `from` has. */
export interface Span {
  readonly repository: string;
  readonly from: string;
  readonly to: string;
  readonly changes: readonly CodeChange[];
  readonly isPartial: boolean;
}

/** Returns what the task listed between deployed commits, also as a part of a wider range. */
export function listDeployedSpans({ codeRead, deployedCommits }: SeenChangesAndCode): Span[] {
  const lists = codeRead.filter(({ kind }) => kind === 'changes');
  return lists.flatMap(({ repository, from = '', to, changes = [], isPartial = false }) => {
    if (from !== to && deployedCommits.includes(from) && deployedCommits.includes(to))
      return [{ repository, from, to, changes, isPartial }];
    const pages = lists.filter((other) => other.from === from && other.to === to);
    return deployedCommits.flatMap((newer) =>
      deployedCommits.flatMap((older) => findChain(repository, older, newer, pages) ?? []),
    );
  });
}

/** Returns what a rollout added and removed, in whichever direction the task compared its commits. */
export function listSpansOf({ steps }: Transition, { codeRead }: SeenChangesAndCode): Span[] {
  const lists = codeRead.filter(({ kind }) => kind === 'changes');
  return [...Map.groupBy(lists, ({ repository }) => repository)].flatMap(([repository, reads]) => {
    const resolve = (name: string, images?: readonly string[]) =>
      reads.flatMap(listCommits).find((commit) => isNameOf(name, commit, images))?.sha;
    const find = (from: string, to: string): Span | undefined => {
      const pages = reads.filter((read) => read.from === from && read.to === to);
      if (pages.length === 0) return findChain(repository, from, to, reads);
      const isPartial = pages.every((page) => page.isPartial);
      return { repository, from, to, changes: pages.flatMap(({ changes = [] }) => changes), isPartial };
    };
    return steps.flatMap(({ was, is, images }) => {
      const [from, to] = [resolve(was, images), resolve(is, images)];
      if (from === undefined || to === undefined) return [];
      return find(from, to) ?? reverse(find(to, from)) ?? [];
    });
  });
}

/**
 * Follows the order of the rollouts.
 * @returns the rollout that removed a change, `runs` if a workload last got it, or nothing if no rollout is known to have it
 */
export function findFate({ head }: CodeChange, seen: SeenChangesAndCode): Transition | 'runs' | undefined {
  const findLast = (rollouts: readonly Transition[]) =>
    rollouts.flatMap((rollout) => {
      if (rollout.reverted?.includes(head)) return [rollout];
      const change = listSpansOf(rollout, seen)
        .flatMap(({ changes }) => changes)
        .find((each) => each.head === head);
      return change === undefined ? [] : [change.isUndone ? rollout : ('runs' as const)];
    })[0];
  const findIn = (histories: readonly (readonly Transition[])[]) => {
    const fates = histories.flatMap((rollouts) => findLast(rollouts) ?? []);
    return fates.includes('runs') ? 'runs' : fates[0];
  };
  // Syncs come last: with code and manifests in one repository, a newer commit may restore an older image.
  const syncs = Object.values(seen.syncs ?? {}).map(({ applied }) => applied);
  return findIn(Object.values(seen.workloads)) ?? findLast(seen.deployments) ?? findIn(syncs);
}

export interface BlamedChange {
  readonly repository: string;
  readonly change: CodeChange;
  /** A deployed commit that has the change. */
  readonly newCommit: string;
  readonly path: string;
}

/** How a change was deployed, as far as that is known. */
export interface Delivery {
  readonly source?: 'rollout' | 'sync' | 'forge';
  readonly workload?: string;
  readonly transition?: Transition;
  readonly step?: Transition['steps'][number];
  readonly isUndone?: boolean;
}

/** @param key the arguments of `kube_rollouts` */
export function readWorkload(key: string): string | undefined {
  const { name } = asObject(parseJson(key));
  return typeof name === 'string' ? name : undefined;
}

/** Returns the rollouts and syncs that had a change, or else the best weaker evidence. Never empty. */
export function listDeliveries({ repository, change, newCommit }: BlamedChange, seen: SeenChangesAndCode): Delivery[] {
  const codeRead = seen.codeRead.filter((read) => read.repository === repository);
  const list = (source: Delivery['source'], history: readonly Transition[], key = '{}') =>
    history.flatMap((transition) =>
      transition.steps.map((step) => {
        const changes = listSpansOf({ steps: [step] }, { ...seen, codeRead }).flatMap((span) => span.changes);
        const found = changes.find(({ head }) => head === change.head);
        return { source, workload: readWorkload(key), transition, step, found, isUndone: found?.isUndone };
      }),
    );
  const inCluster = [
    ...Object.entries(seen.workloads).flatMap(([key, rollouts]) => list('rollout', rollouts, key)),
    ...Object.entries(seen.syncs ?? {}).flatMap(([key, { applied }]) => list('sync', applied, key)),
  ];
  // A range over several rollouts shows who has the change, but not since when.
  const ends = codeRead.flatMap(listCommits).filter(({ sha }) => sha === newCommit);
  const untimed = inCluster
    .filter(({ step }) => ends.some((commit) => isNameOf(step.is, commit, step.images)))
    .map((each) => ({ ...each, transition: { steps: [], path: each.transition.path } }));
  const exact = [inCluster, list('forge', seen.deployments)].map((all) => all.filter(({ found }) => found));
  return [...exact, untimed].find((all) => all.length > 0) ?? [{}];
}

/** Follows each change to its base. A position in a list proves nothing, because it also has merged branches. */
function findChain(repository: string, from: string, to: string, reads: readonly CodeRead[]): Span | undefined {
  const byHead = new Map(reads.flatMap(({ changes = [] }) => changes.map((change) => [change.head, change] as const)));
  const changes: CodeChange[] = [];
  for (let change = byHead.get(to); change !== undefined; change = byHead.get(change.base)) {
    byHead.delete(change.head);
    changes.push({ ...change, isUndone: undefined });
    if (change.base === from) return { repository, from, to, changes, isPartial: false };
  }
  return undefined;
}

function reverse(span: Span | undefined): Span | undefined {
  if (span === undefined) return undefined;
  const changes = span.changes.map((change) => ({ ...change, isUndone: !change.isUndone || undefined }));
  return { ...span, from: span.to, to: span.from, changes };
}
