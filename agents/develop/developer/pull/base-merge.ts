import { sumBy } from '#lib/sum.ts';
import type { StepResult, Workflow } from '#roles/general/workflow/workflow.ts';
import type { SealedWorkspace } from '../../../context/gate/gate-workspace.ts';
import { listChangedPaths } from '../../../context/gate/list-paths.ts';
import { renderCode } from '../../../context/markdown/outgoing.ts';
import { createStepContext } from '../../../context/task/step-context.ts';
import { hasConflictMarker } from '../../../repository/diff/merge-texts.ts';
import type { DeveloperParts } from '../developer.ts';
import type { Change } from '../form.ts';
import { giveUp } from '../give-up.ts';
import { openTaskWorkspace } from '../open-workspace.ts';
import type { AssignedTask } from '../publish.ts';
import { type DeveloperState, remainingPaths } from '../state.ts';
import { applyToWorkspaceBase } from '../workbench.ts';
import type { BaseMerge, ReviewFeedback } from './feedback.ts';
import { type MergedFiles, mergeFiles } from './merge-files.ts';

type State = DeveloperState | null;
type Merging = DeveloperState & { readonly review: ReviewFeedback & { readonly merge: BaseMerge } };

export const MAX_FILES = 90;
export const MAX_CONFLICTS = 10;
export const MAX_CHARS = 2 ** 21;
/** The schema's limit for one change. */
const FILES_PER_CHANGE = 30;
/** Limit of answers that leave conflict markers behind. */
const MAX_UNRESOLVED = 2;

/**
 * Adds merging the base into a pull request. The work then starts from the tip of the base, and its first changes are
 * those of the pull request, with markers where they conflict. So nothing that comes from the base counts as a change,
 * and every merged file passes the same guards and tests as a model's.
 */
export function withBaseMerge(workflow: Workflow<State>, parts: DeveloperParts): Workflow<State> {
  const guarded = Object.entries(workflow.steps).map(([name, step]): [string, typeof step] => [
    name,
    async (state, context) => {
      const { assignment } = context;
      if (!isMerging(state) || assignment === undefined || state.gaveUp !== undefined) return step(state, context);
      const work = { ...context, assignment };
      const { seeds } = state.review.merge;
      if (seeds === undefined) return startMerge(state, work, parts);
      // A guard rejected the files of the pull request. Without them, the merge would revert it.
      if (state.changes.length < seeds) {
        const what = `the merge with ${renderCode(state.review.merge.branch, parts.redact)} was rejected.`;
        return giveUp(state, { what, why: state.feedback }, work, parts);
      }
      return (name === 'try' && (await rejectMarkers(state, work, parts))) || step(state, context);
    },
  ]);
  return { ...workflow, steps: Object.fromEntries(guarded) };
}

function isMerging(state: State): state is Merging {
  return state?.review?.merge !== undefined;
}

async function startMerge(state: Merging, work: AssignedTask, parts: DeveloperParts): Promise<StepResult<State>> {
  const { merge, ...review } = state.review;
  const merged = await mergeWithBase(state, work, parts);
  if (typeof merged === 'string') {
    const what = `I cannot merge ${renderCode(merge.branch, parts.redact)} into this branch: ${merged}.`;
    if (merge.isAlone === true) return giveUp({ ...state, review }, { what, why: what }, work, parts);
    const reason = [review.reason ?? '', what].join(' ').trim();
    const omissions = [...(review.omissions ?? []), 'The base branch cannot be merged here: a person must merge it.'];
    return { to: 'write', state: { ...state, review: { ...review, reason, omissions } } };
  }
  const { files, conflicts } = merged;
  const changes = toChanges(files, `Merge ${merge.branch} into ${state.base}`);
  const started = { ...review, merge: { ...merge, seeds: changes.length, conflicts: [...conflicts] } };
  const next = { ...state, review: started, baseSha: merge.tip, changes };
  const actions = [{ type: 'merged', name: 'merge', payload: { tip: merge.tip, files: files.size, conflicts } }];
  return { to: conflicts.length === 0 && merge.isAlone === true ? 'try' : 'write', state: next, actions };
}

/** Returns the reason if the merge must be done manually. */
async function mergeWithBase(
  { base, review }: Merging,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<MergedFiles | string> {
  const { event, signal } = work;
  const { head, tip, mergeBase } = review.merge;
  const commits = { base: mergeBase, head };
  const changed = await listChangedPaths(
    { repository: event.repository, number: review.number, commits },
    parts.forge,
    signal,
  );
  const paths = new Set(changed.items.flatMap(({ path, previousPath }) => [path, previousPath ?? path]));
  if (changed.cut || paths.size > MAX_FILES) return `the pull request changes more than ${MAX_FILES} files`;
  const old = await openAt(mergeBase, { base, suffix: ' old' }, work, parts);
  const ours = await openAt(head, { base, suffix: ' head' }, work, parts);
  try {
    const theirs = await openAt(tip, { base }, work, parts);
    const trees = { old: await old.baseFiles(), ours: await ours.baseFiles(), theirs: await theirs.baseFiles() };
    const merged = await mergeFiles([...paths], trees);
    if ('why' in merged) return `${renderCode(merged.path, parts.redact)} ${merged.why}`;
    for (const [path, text] of merged.files) {
      const obstacle = text === null ? undefined : await theirs.findWriteObstacle(path);
      if (obstacle !== undefined) return `${renderCode(path, parts.redact)} ${obstacle}`;
    }
    if (merged.files.size === 0) return 'the base branch already contains all changes of this pull request';
    if (merged.conflicts.length > MAX_CONFLICTS) return `more than ${MAX_CONFLICTS} files conflict`;
    const chars = sumBy([...merged.files.values()], (text) => text?.length ?? 0);
    return chars > MAX_CHARS ? 'the changed files are too large' : merged;
  } finally {
    await old.close();
    await ours.close();
  }
}

/** Without a suffix, opens the workspace that the task's other steps use. */
function openAt(
  baseSha: string,
  { base, suffix = '' }: { readonly base: string; readonly suffix?: string },
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<SealedWorkspace> {
  const key = `${work.assignment.eventId} ${work.assignment.slot}${suffix}`;
  return openTaskWorkspace(parts.workspaces, { key, base, baseSha }, createStepContext(work, parts));
}

function toChanges(files: MergedFiles['files'], commitMessage: string): Change[] {
  const groups = Map.groupBy(files, (_, i) => Math.floor(i / FILES_PER_CHANGE));
  return [...groups.values()].map((group) => ({
    files: group.flatMap(([path, code]) =>
      code === null ? [] : [{ path, code, edits: [], madeBy: 'command' as const }],
    ),
    tests: [],
    remove: group.flatMap(([path, code]) => (code === null ? [path] : [])),
    rest: [],
    commitMessage,
    notes: '',
    confidence: 1,
  }));
}

/** Tests and parsers miss conflict markers in documents. Returns undefined if none remain or the change is partial. */
async function rejectMarkers(
  state: Merging,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State> | undefined> {
  const { tip, conflicts = [], branch } = state.review.merge;
  if (conflicts.length === 0 || remainingPaths(state).length > 0) return undefined;
  const workspace = await openAt(tip, state, work, parts);
  const { files } = await applyToWorkspaceBase(state.changes, { ...parts, workspace });
  const unresolved = [...files].flatMap(([path, text]) => (hasConflictMarker(text ?? '') ? [path] : []));
  // The regular test step rejects an answer that replaces a file which the model has not seen.
  if (unresolved.length === 0 || (state.unseen ?? []).length > 0) return undefined;
  const feedback = `Conflict markers remain in ${unresolved.join(', ')}.`;
  if (state.trials < MAX_UNRESOLVED) return { to: 'write', state: { ...state, trials: state.trials + 1, feedback } };
  const what = `I could not resolve the conflict with ${renderCode(branch, parts.redact)}.`;
  return giveUp(state, { what, why: feedback }, work, parts);
}
