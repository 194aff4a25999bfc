import type { IssuePlan } from '#protocols/work/issue-plan.ts';
import { deriveApprovalCode } from '../routing/approval-code.ts';
import { computePlanHash } from '../tables/issue-plan.ts';
import type { IssueScope } from './machine.ts';
import type { ProductOwnerParts } from './parts.ts';

/** Returns the code that approves the current issue as it is announced; undefined if its hash is used instead. */
export async function computeApprovalCode(
  { context, reading }: IssueScope,
  { understood = '', plan }: { readonly understood?: string; readonly plan?: IssuePlan },
  { codeKey }: Pick<ProductOwnerParts, 'codeKey'>,
): Promise<string | undefined> {
  const key = reading.textHash === '' ? undefined : await codeKey();
  const { textHash, comments: answers } = reading;
  const brief = { subject: context.event.subject, textHash, understood, answers };
  return key && deriveApprovalCode(key, { ...brief, planHash: plan && computePlanHash(plan) });
}
