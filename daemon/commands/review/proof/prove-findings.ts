import type { SealedForge } from '#agents/context/gate/forge-methods.ts';
import type { SealedWorkspaces } from '#agents/context/gate/gate-workspace.ts';
import { createStepContext, pinToHead } from '#agents/context/task/step-context.ts';
import type { HandlerParts } from '#agents/handlers.ts';
import type { ProofStep } from '#agents/proof/checkout.ts';
import { toClaim } from '#agents/proof/mesh/claim.ts';
import { openProofWorkspace } from '#agents/proof/open-workspace.ts';
import { abandonProof, advanceProof } from '#agents/proof/prove.ts';
import { createProofState, type ProofState } from '#agents/proof/state.ts';
import { createRemarkFollower } from '#agents/review/publishing/change-lines.ts';
import { loadProofs } from '#agents/review/queries/proofs.ts';
import { selectProvable } from '#agents/review/remarks/proof-requests.ts';
import { recordProof, selectProof } from '#agents/review/remarks/proofs.ts';
import type { Remark } from '#agents/review/remarks/remarks.ts';
import { plural } from '#lib/plural.ts';
import { abortable } from '#lib/timeout.ts';
import type { LocalReviewProgress } from '#protocols/api/review.ts';
import { labelProof } from '#protocols/display/proof-text.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { DEVELOPER } from '#protocols/generals.ts';
import { buildSlotId } from '#protocols/ids.ts';
import type { Proof } from '#protocols/work/proof.ts';
import { MAX_PROOFS } from '#roles/policy/proof.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { WithWorkspaces } from './workspaces.ts';

export interface ProofRun {
  readonly pull: ForgePullRequest;
  readonly event: MeshEvent;
  readonly remarks: readonly Remark[];
  readonly withWorkspaces: WithWorkspaces;
  readonly signal: AbortSignal;
  readonly onProgress: LocalReviewProgress;
}

type ProofParts = HandlerParts & Pick<ProofStep['parts'], 'model' | 'syntax'> & { readonly forge: SealedForge };

/**
 * Proves the most severe defects one after the other, and records each proof. Never throws, because the review must
 * still be shown.
 * @returns notes on the defects that got no proof
 */
export async function proveFindings(run: ProofRun, parts: ProofParts): Promise<readonly string[]> {
  const { signal } = run;
  const provable = selectProvable(run.remarks);
  if (provable.length === 0) return ['Nothing to prove: no model found a defect in a file.'];
  const selected = provable.slice(0, MAX_PROOFS);
  const skipped = provable.length - selected.length;
  const notes = skipped > 0 ? [`Defects beyond the limit of ${MAX_PROOFS} proofs: ${skipped}.`] : [];
  // A reused review has its proofs already.
  const proofs = await loadProofs(run.event.subject, parts.tables);
  const pending = selected.filter((remark) => selectProof(remark, proofs) === undefined);
  if (pending.length === 0) return notes;
  try {
    await run.withWorkspaces((workspaces) => abortable(proveEach(pending, workspaces, run, parts), signal));
    return notes;
  } catch (error) {
    return [...notes, signal.aborted ? 'The proofs were interrupted.' : `The proofs failed: ${formatFailure(error)}`];
  }
}

async function proveEach(remarks: readonly Remark[], workspaces: SealedWorkspaces, run: ProofRun, parts: ProofParts) {
  const { pull, event, signal, onProgress } = run;
  const general = { name: DEVELOPER, specialisations: [], concurrency: 1, capacity: 1 };
  const task = { eventId: event.id, slot: buildSlotId(DEVELOPER) };
  const context = { general, event, signal, assignment: { ...task, attempt: 1, isRepeat: false } };
  const unpinned = createStepContext(context, parts);
  const pinned = pinToHead(unpinned, { head: pull.head.sha, base: pull.base });
  onProgress(`Proving ${plural(remarks.length, 'defect')} in the sandbox; Ctrl-C shows the review at once`);
  const follow = createRemarkFollower(pull.repository, { forge: parts.forge, signal });
  const judge = { ...task, subject: event.subject, general: DEVELOPER, actor: event.actor };
  let checks: ProofState['checks'];
  for (const [index, remark] of remarks.entries()) {
    const report = (text: string) => onProgress(`Proof ${index + 1} of ${remarks.length}: ${text}`);
    report(remark.title);
    const claim = await toClaim(remark, pull.head.sha, follow);
    const spec = { key: event.id, branch: pull.head.ref, target: pull.base, focus: claim.path, onProgress: report };
    const workspace = await openProofWorkspace(workspaces, spec, pinned);
    const step = { ...pinned, parts: { ...unpinned.parts, workspace, pull, onProgress: report } };
    const { proof, state } = await prove(
      createProofState(claim, { head: pull.head.sha, base: pull.base.sha }, checks),
      step,
    );
    ({ checks } = state);
    await recordProof(judge, proof, parts);
    report(labelProof(proof));
  }
}

async function prove(
  first: ProofState,
  step: ProofStep,
): Promise<{ readonly proof: Proof; readonly state: ProofState }> {
  const { signal } = step.task;
  let state = first;
  try {
    for (;;) {
      const progress = await advanceProof(state, step);
      // An interrupted command looks like a failed one.
      signal.throwIfAborted();
      if ('proof' in progress) return { proof: progress.proof, state };
      state = progress.state;
    }
  } catch (error) {
    signal.throwIfAborted();
    return { proof: abandonProof(state, `The proof failed: ${asMeshError(error).message}.`), state };
  }
}

function formatFailure(error: unknown): string {
  const { message, fix } = asMeshError(error);
  return `${message}. ${fix}`;
}
