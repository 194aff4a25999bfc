import { resolveGeneralName } from '#protocols/generals.ts';
import type { SharedEvent } from '#protocols/orgs/border.ts';
import { acceptOffer, decideShare } from '#roles/policy/orgs/decide.ts';
import type { ShareQuestion } from '#roles/policy/orgs/questions.ts';
import { createSampleEvent } from '#roles/policy/orgs/sample-event.ts';
import type { Policy } from '#roles/policy/orgs/schema.ts';
import { toSharedEvent } from '#roles/policy/orgs/shared-event.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

export interface PolicyExplanation {
  readonly allowed: boolean;
  readonly rule?: string;
  /** A person must approve an accepted offer first. */
  readonly needsApproval?: boolean;
  /** A coding agent may do the work. */
  readonly runs?: boolean;
  /** Its coding agent may read the repository. */
  readonly code?: boolean;
  /** The diff of a pull request is shared too. */
  readonly diff?: boolean;
  readonly reason?: string;
  readonly fix?: string;
  /** What would be shared of a sample event whose texts are the names of their fields. */
  readonly leaves?: SharedEvent;
}

/** Evaluates the policy for a hypothetical event. @param now wall-clock milliseconds */
export function explainPolicy(
  policy: Policy,
  direction: 'share' | 'accept',
  { general, ...rest }: ShareQuestion,
  now: number,
): PolicyExplanation {
  const question = { ...rest, general: resolveGeneralName(general) };
  if (direction === 'accept') return acceptOffer(policy, question.org, { general: question.general, event: question });
  const verdict = decideShare(policy, question);
  if (!verdict.allowed) return verdict;
  const { name, fields, code, diff } = verdict.rule;
  const leaves = toSharedEvent(createSampleEvent(question, now), fields, maskSecrets);
  return { allowed: true, rule: name, ...(code && { code }), ...(diff && { diff }), leaves };
}
