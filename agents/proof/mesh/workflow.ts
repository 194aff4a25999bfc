import * as z from 'zod';
import { sharedKey } from '#protocols/effects/effects.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { StepResult, Workflow } from '#roles/general/workflow/workflow.ts';
import { MAX_AUTOMATIC_PROOFS, MAX_PROOFS, PROOF_STARTED, parseProofEvent } from '#roles/policy/proof.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import { createStepContext, pinToHead } from '../../context/task/step-context.ts';
import { postAnswer, postReply, RULES_ATTRIBUTION } from '../../develop/developer/answer.ts';
import { findRunObstacle } from '../../develop/developer/fix/obstacles.ts';
import { locateComment } from '../../develop/developer/fix/remarks.ts';
import type { AssignedTask, ReviewParts } from '../../develop/developer/publish.ts';
import { recordAction } from '../../develop/tables/record-action.ts';
import { createRemarkFollower } from '../../review/publishing/change-lines.ts';
import { loadProofs } from '../../review/queries/proofs.ts';
import { recordProof } from '../../review/remarks/proofs.ts';
import { getSubjectNumber } from '../../review/tables/pulls.ts';
import { openProofWorkspace } from '../open-workspace.ts';
import { abandonProof, advanceProof } from '../prove.ts';
import { ClaimSchema, createProofState, type ProofState, ProofStateSchema } from '../state.ts';
import { toClaim } from './claim.ts';
import { formatReport, toProofAnalysis } from './report.ts';
import { selectRemarks } from './select.ts';

const CommitSchema = z.object({ ref: z.string(), sha: z.string() });

/** The finished proofs are in the records. */
const StateSchema = z.object({
  claims: z.array(ClaimSchema),
  /** Set when the first proof has started, and a workspace may exist. */
  commits: z.object({ head: CommitSchema, base: CommitSchema }).optional(),
  current: ProofStateSchema.optional(),
  /** Why the remaining claims are not proved; follows "because". */
  obstacle: z.string().optional(),
});
type State = z.infer<typeof StateSchema>;
type Commits = NonNullable<State['commits']>;

const UNEQUIPPED =
  'mindmesh is not configured to run tests (this needs a model and a sandbox: `sandbox.jobs.enabled` in Kubernetes, or bubblewrap and `sandbox.enabled: always` on a server)';

/** Failures that a retry cannot fix, by error code. */
const FINAL_REASONS: Readonly<Record<string, string>> = {
  'workspace-full': 'The repository exceeds the size limit of a workspace.',
  'sandbox-missing': 'The sandbox is unavailable.',
  'exclusions-unknown': 'The exclusions in `.mindmesh.yaml` cannot be read.',
};

/** Proves the requested remarks one after the other, and records each result. The publisher updates the remarks. */
export function createProofWorkflow(assignment: AssignedTask['assignment'], parts: ReviewParts): Workflow<State> {
  return {
    begin: () => ({ step: 'select', state: { claims: [] } }),
    decode: (state) => StateSchema.safeParse(state).data,
    steps: {
      select: (_state, context) => select({ ...context, assignment }, parts),
      prove: (state, context) => prove(state, { ...context, assignment }, parts),
      report: (state, context) => report(state, { ...context, assignment }, parts),
    },
  };
}

async function select(work: AssignedTask, parts: ReviewParts): Promise<StepResult<State>> {
  const pull = await loadPull(work, parts);
  const obstacle =
    pull.state === 'open' ? await findRunObstacle(pull, parts, work.signal) : 'the pull request is closed';
  const remarks = obstacle ?? (await selectRemarks(pull, work, parts));
  if (typeof remarks === 'string') return stop({ claims: [] }, remarks);
  const follow = createRemarkFollower(pull.repository, { forge: parts.forge, signal: work.signal });
  const claims = await Promise.all(remarks.map((remark) => toClaim(remark, pull.head.sha, follow)));
  return start({ claims }, pull, work, parts);
}

/** Starts the proof of the next claim that has none. */
async function start(state: State, commits: Commits, work: AssignedTask, parts: ReviewParts) {
  const { event } = work;
  const done = await loadOwnProofs(work, parts);
  const claim = state.claims.find(({ id }) => !done.some(({ remark }) => remark === id));
  if (claim === undefined) return stop(state);
  if (!canProve(parts)) return stop(state, UNEQUIPPED);
  const limit = parseProofEvent(event) === undefined ? MAX_PROOFS : MAX_AUTOMATIC_PROOFS;
  const started = await loadSubjectActions(event.subject, PROOF_STARTED, parts.tables);
  if (started.filter(({ eventId, remark }) => eventId !== event.id || remark !== claim.id).length >= limit)
    return stop(state, `the limit of ${limit} proofs per pull request is reached`);
  const payload = { eventId: event.id, remark: claim.id };
  await recordAction({ type: PROOF_STARTED.type, name: claim.id, payload }, work, parts);
  const { head, base } = commits;
  const current = createProofState(claim, { head: head.sha, base: base.sha }, state.current?.checks);
  return { to: 'prove', state: { ...state, commits: { head, base }, current } };
}

async function prove(state: State, work: AssignedTask, parts: ReviewParts): Promise<StepResult<State>> {
  const { commits, current } = state;
  if (commits === undefined || current === undefined) return select(work, parts);
  const { id } = current.claim;
  // After a crash between the record and the checkpoint.
  if ((await loadOwnProofs(work, parts)).some(({ remark }) => remark === id)) return start(state, commits, work, parts);
  const pull = await loadPull(work, parts);
  if (pull.state !== 'open') return stop(state, 'the pull request was closed');
  if (pull.head.sha !== commits.head.sha) return stop(state, 'the pull request has a newer commit');
  // Another node may have taken over.
  if (!canProve(parts)) return stop(state, UNEQUIPPED);
  const next = await advance(current, commits, work, { ...parts, pull });
  const actions = next.actions.map((action) => ({ ...action, name: `${id} ${action.name}` }));
  if ('state' in next) return { to: 'prove', state: { ...state, current: next.state }, actions };
  const { event, general, assignment } = work;
  const by = { ...assignment, subject: event.subject, general: general.name, actor: event.actor };
  await recordProof(by, next.proof, parts);
  return { ...(await start(state, commits, work, parts)), actions };
}

async function advance(
  current: ProofState,
  commits: Commits,
  work: AssignedTask,
  parts: ProvingParts & { readonly pull: ForgePullRequest },
): ReturnType<typeof advanceProof> {
  try {
    const { step, workspace, onProgress } = await openWorkspace(commits, work, parts, current.claim.path);
    return await advanceProof(current, { ...step, parts: { ...parts, workspace, onProgress } });
  } catch (error) {
    const reason = error instanceof MeshError ? FINAL_REASONS[error.code] : undefined;
    if (reason === undefined) throw error;
    return { proof: abandonProof(current, reason), actions: [] };
  }
}

function stop(state: State, obstacle?: string): StepResult<State> {
  return { to: 'report', state: { ...state, current: undefined, obstacle } };
}

async function report(state: State, work: AssignedTask, parts: ReviewParts): Promise<StepResult<State>> {
  const { event } = work;
  const outcome = { ...state, proofs: await loadOwnProofs(work, parts) };
  const [analysis, text] = [toProofAnalysis(outcome), formatReport(outcome, parts.redact)];
  const number = getSubjectNumber(event.subject);
  if (parseProofEvent(event) === undefined) {
    const wait = await postAnswer({ lead: text, number, by: analysis }, locateComment(event), work, parts);
    if (wait !== undefined) return wait;
  } else if (!canProve(parts) && state.claims.length > 0) {
    // Otherwise `reviews.prove` would fail silently.
    const key = sharedKey(event.subject, 'proofs-unequipped');
    const wait = await postReply({ text, number, by: RULES_ATTRIBUTION, key }, work, parts);
    if (wait !== undefined) return wait;
  }
  if (state.commits !== undefined && canProve(parts)) await removeWorkspace(state.commits, work, parts);
  return { end: analysis };
}

type ProvingParts = ReviewParts & Required<Pick<ReviewParts, 'model' | 'workspaces' | 'syntax'>>;

function canProve(parts: ReviewParts): parts is ProvingParts {
  return parts.model !== undefined && parts.workspaces !== undefined && parts.syntax !== undefined;
}

async function openWorkspace({ head, base }: Commits, work: AssignedTask, parts: ProvingParts, focus?: string) {
  const step = pinToHead(createStepContext(work, parts), { head: head.sha, base });
  const key = `${work.assignment.eventId} ${work.assignment.slot}`;
  const onProgress = (progress: string) =>
    parts.runtime.log.info({ eventId: work.event.id, path: focus, progress }, 'proof in progress');
  const spec = { key, branch: head.ref, target: base, focus, onProgress };
  return { step, onProgress, workspace: await openProofWorkspace(parts.workspaces, spec, step) };
}

/** The results stand even if the workspace cannot be opened, for example because it was never cloned. */
async function removeWorkspace(commits: Commits, work: AssignedTask, parts: ProvingParts): Promise<void> {
  try {
    await (await openWorkspace(commits, work, parts)).workspace.close();
  } catch (error) {
    work.signal.throwIfAborted();
    const facts = { eventId: work.event.id, problem: errorMessage(error) };
    parts.runtime.log.warn(facts, 'cannot remove the workspace of a proof');
  }
}

async function loadOwnProofs({ event }: AssignedTask, { tables }: ReviewParts) {
  return (await loadProofs(event.subject, tables)).filter(({ eventId }) => eventId === event.id);
}

function loadPull({ event, signal }: AssignedTask, { forge }: ReviewParts): Promise<ForgePullRequest> {
  return forge.pullRequest({ repository: event.repository, number: getSubjectNumber(event.subject) }, signal);
}
