import { computeDigest } from '#protocols/ids.ts';
import { formatHeading, joinBlocks } from '../../../context/markdown/result-comment.ts';
import { createStepContext } from '../../../context/task/step-context.ts';
import { filterServedOutputs, performPlan } from '../../../review/default-workflow/publish.ts';
import { createSignature } from '../../../runtime/outputs/output.ts';
import type { IssueScope } from '../machine.ts';
import type { ProductOwnerParts } from '../parts.ts';

/** Writes the one comment of this name on the issue, or updates it. Returns like `performPlan`. */
export function upsertComment(
  { name, text }: { readonly name: string; readonly text: string },
  { context, reading: { number } }: Pick<IssueScope, 'context'> & { readonly reading: { readonly number: number } },
  parts: ProductOwnerParts,
): ReturnType<typeof performPlan> {
  const step = createStepContext(context, parts);
  const body = joinBlocks([formatHeading(createSignature(step)), text]);
  const intent = { kind: 'comment', target: { repository: context.event.repository, number }, body } as const;
  // A repeated step may produce a different text.
  const says = computeDigest([body], 16);
  const plan = filterServedOutputs([{ name, intent }], step).map((each) => ({ ...each, isStanding: true, says }));
  return performPlan(plan, step);
}
