import * as z from 'zod';
import { sharedKey } from '#protocols/effects/effects.ts';
import { type Marker, withMarker } from '#protocols/effects/marker.ts';
import { computeDigest } from '#protocols/ids.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { type IssuePlan, IssuePlanSchema } from '#protocols/work/issue-plan.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';

const SplitSchema = z.object({
  plan: IssuePlanSchema.optional(),
  /** In the conversation of a sub-issue: the subject of the issue that was split. */
  partOf: z.string().optional(),
});

/** Returns what the analysis of a conversation says about a split. */
export function parseSplit(conversation: { readonly analysis?: unknown } | undefined): z.infer<typeof SplitSchema> {
  return SplitSchema.safeParse(conversation?.analysis).data ?? {};
}

/** Returns what an approval of a plan covers: its parts and their order, but not its progress. */
export function computePlanHash({ proposedAt, parts }: IssuePlan): string {
  return computeDigest([String(proposedAt), JSON.stringify(parts.map(({ title, text }) => [title, text]))]);
}

export function isPlanApproved(
  plan: IssuePlan,
  approval: { readonly verdict: string; readonly plan?: string } | undefined,
): boolean {
  return approval?.verdict === 'approved' && approval.plan === computePlanHash(plan);
}

/** The sub-issue of a part. It follows from the plan alone, so any node can tell whether an issue still has that text. */
export interface PartIssue {
  readonly title: string;
  /** Without the marker. */
  readonly text: string;
  readonly marker: Marker;
  readonly textHash: string;
}

/** @param parent subject of the issue that is split */
export function listPartIssues(parent: string, plan: IssuePlan): PartIssue[] {
  const planHash = computePlanHash(plan);
  return plan.parts.map(({ title, text: description }, index) => {
    const text = `${description}\n\nPart ${index + 1} of ${plan.parts.length} of #${parseIssueSubject(parent)?.number}.`;
    const marker = { hops: 1, key: sharedKey(parent, `part ${planHash} ${index}`) };
    return { title, text, marker, textHash: issueTextHash({ title, body: withMarker(text, marker) }) };
  });
}

/** Returns the subject of another issue or pull request of the same repository. */
export function withNumber(subject: string, number: number): string {
  return subject.replace(/\d+$/, String(number));
}
