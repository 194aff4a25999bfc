import { digestOf } from '../../../protocols/ids.ts';
import type { ToolName } from '../../../protocols/manifest.ts';
import type { EffectKind } from '../../ports/effects.ts';
import type { StepContext } from '../context/step-context.ts';
import type { Planned } from '../outputs/output.ts';
import type { Intent } from '../tools/tool.ts';
import { approvalOf } from '../workflow/ask-approval.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { AuditedAction } from '../workflow/workflow.ts';

/** People approve only what they see, so this holds the longest possible review. */
const SHOWN_CHARS = 60_000;

/**
 * Requests a person's approval for exactly what a call would write, if the manifest requires one. Returns undefined if
 * it may be written, the refusal for the model, or a wait until someone has decided.
 */
export async function refusalOf(
  intent: Intent,
  { tool, name }: { readonly tool: ToolName; readonly name: string },
  { task, manifest, site, parts }: StepContext,
): Promise<string | Wait | undefined> {
  if (!manifest.approval.includes(tool)) return undefined;
  const written = JSON.stringify(intent.body);
  const textHash = digestOf([intent.kind, JSON.stringify(intent.target), written]);
  const what = `${tool}: ${site.redact(written).slice(0, SHOWN_CHARS)}`;
  const decision = await approvalOf({ name, what, textHash }, task, parts);
  if (isWait(decision)) return decision;
  const { verdict, by, reason } = decision;
  return verdict === 'approved' ? undefined : `${by} does not want it${reason === undefined ? '' : `: ${reason}`}`;
}

/** Agents do not write the other kinds, or those have approvals of their own. */
const WRITTEN_BY: Partial<Readonly<Record<EffectKind, ToolName>>> = {
  comment: 'comment',
  review: 'review',
  label: 'label',
  'check-run': 'check_run',
};

export function isAsked({ kind }: Planned, { manifest }: StepContext): boolean {
  const tool = WRITTEN_BY[kind];
  return tool !== undefined && manifest.approval.includes(tool);
}

/** Splits planned effects into the approved and the records of the refused. Waits until each is decided. */
export async function approvedOf(
  plan: readonly Planned[],
  step: StepContext,
): Promise<{ readonly approved: readonly Planned[]; readonly refused: readonly AuditedAction[] } | Wait> {
  const approved: Planned[] = [];
  const refused: AuditedAction[] = [];
  for (const planned of plan) {
    const tool = WRITTEN_BY[planned.kind];
    const why = tool && (await refusalOf(planned, { tool, name: planned.name }, step));
    if (isWait(why)) return why;
    if (why === undefined) approved.push(planned);
    else refused.push({ type: 'answer-refused', name: planned.name, payload: { kind: planned.kind, why } });
  }
  return { approved, refused };
}
