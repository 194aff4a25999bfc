import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { Wait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction, TaskContext } from '#roles/general/workflow/workflow.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { performPlan } from '../../review/default-workflow/publish.ts';
import { isIssueClosing } from '../routing/stop-work.ts';
import { hasLabel, READY_LABEL } from '../tables/development-rule.ts';
import type { ProductOwnerParts } from './parts.ts';

/** Removes the ready label from an issue that the event has closed. */
export async function unlabelClosedIssue(
  context: TaskContext,
  parts: ProductOwnerParts,
): Promise<readonly AuditedAction[] | Wait> {
  const { event, signal } = context;
  const { issue } = event.data;
  const hops = event.hops + 1;
  if (issue === undefined || !isIssueClosing(event) || !parts.effects?.serves('label') || hops > MAX_HOPS) return [];
  const target = { repository: event.repository, number: issue.number };
  // It may have been reopened since.
  const current = await unlessRefused(parts.forge?.issue(target, signal), signal);
  if (current?.state !== 'closed' || current.locked || !hasLabel(current.labels, READY_LABEL)) return [];
  const body = { add: [], remove: [READY_LABEL] };
  return performPlan([{ name: 'unready', kind: 'label', target, body, hops }], createStepContext(context, parts));
}
