import { computeDigest } from '#protocols/ids.ts';
import type { ToolName } from '#protocols/manifest.ts';
import { requireApproval } from '#roles/general/workflow/ask-approval.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import type { EffectKind } from '#roles/ports/effects.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { Intent } from '../../context/tools/tool.ts';
import type { PlannedEffect } from '../../runtime/outputs/output.ts';

/** Large enough for the longest review, because approvers must see everything that they approve. */
const MAX_PREVIEW_CHARS = 60_000;

/**
 * Requests a person's approval for exactly what a call would write, if the manifest requires one. Returns undefined if
 * it may be written, the refusal for the model, or a wait until someone has decided.
 */
export async function requestWriteApproval(
  intent: Intent,
  { tool, name }: { readonly tool: ToolName; readonly name: string },
  { task, manifest, toolContext, parts }: StepContext,
): Promise<string | Wait | undefined> {
  if (!manifest.approval.includes(tool)) return undefined;
  const body = JSON.stringify(intent.body);
  const textHash = computeDigest([intent.kind, JSON.stringify(intent.target), body]);
  const what = `${tool}: ${toolContext.redact(body).slice(0, MAX_PREVIEW_CHARS)}`;
  const decision = await requireApproval({ name, what, textHash }, task, parts);
  if ('wait' in decision) return decision;
  const { verdict, by, reason } = decision;
  return verdict === 'approved' ? undefined : `${by} denied the request${reason === undefined ? '' : `: ${reason}`}`;
}

/** Agents do not write the other kinds, or those have their own approvals. */
const TOOL_BY_EFFECT_KIND: Partial<Readonly<Record<EffectKind, ToolName>>> = {
  comment: 'comment',
  reply: 'comment',
  review: 'review',
  label: 'label',
  'check-run': 'check_run',
};

export function requiresApproval({ kind }: PlannedEffect, { manifest }: StepContext): boolean {
  const tool = TOOL_BY_EFFECT_KIND[kind];
  return tool !== undefined && manifest.approval.includes(tool);
}

/** Splits planned effects into approved ones and audit actions for denied ones. Waits until all are decided. */
export async function partitionByApproval(
  plan: readonly PlannedEffect[],
  step: StepContext,
): Promise<{ readonly approved: readonly PlannedEffect[]; readonly refused: readonly AuditedAction[] } | Wait> {
  const approved: PlannedEffect[] = [];
  const refused: AuditedAction[] = [];
  for (const planned of plan) {
    const tool = TOOL_BY_EFFECT_KIND[planned.kind];
    const why = tool && (await requestWriteApproval(planned, { tool, name: planned.name }, step));
    if (isWait(why)) return why;
    if (why === undefined) approved.push(planned);
    else refused.push({ type: 'answer-refused', name: planned.name, payload: { kind: planned.kind, why } });
  }
  return { approved, refused };
}
