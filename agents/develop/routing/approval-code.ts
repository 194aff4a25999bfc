import { createHmac } from 'node:crypto';
import { parseBrief } from '#protocols/work/proposal.ts';

/** Enough for `/mindmesh ok`, and short enough to be typed. */
export const CODE_DIGITS = 12;

/** Everything a developer gets of an issue, and therefore what an approval covers. */
export interface IssueBrief {
  readonly subject: string;
  /** Hash of title and body. */
  readonly textHash: string;
  /** The product owner's understanding of the issue. */
  readonly understood: string;
  readonly answers: readonly { readonly author: string; readonly body: string }[];
  /** Hash of the parts into which it is split. */
  readonly planHash?: string;
}

/**
 * Returns the code that people type to approve a brief: 64 hex digits, of which they see a prefix. An attacker could
 * craft two texts whose plain hashes share a prefix; a code keyed by the org's secret cannot be brute-forced.
 */
export function deriveApprovalCode(key: string, brief: IssueBrief): string {
  const { subject, textHash, understood, answers, planHash } = brief;
  const parts = [subject, textHash, understood, answers.map(({ author, body }) => [author, body])];
  return createHmac('sha256', key)
    .update(JSON.stringify(planHash === undefined ? parts : [...parts, planHash]))
    .digest('hex');
}

/** What the mesh last announced about an issue. */
export interface IssueAnnouncement {
  readonly status: string;
  readonly textHash: string;
  readonly code?: string;
  readonly analysis?: unknown;
}

/** Whether the typed code matches the current text of an issue: its full hash, or a prefix of the announced code. */
export function matchesApprovalCode(
  typed: string,
  textHash: string,
  announcement: IssueAnnouncement | undefined,
): boolean {
  if (typed === textHash) return true;
  if (announcement?.textHash !== textHash) return false;
  const brief = parseBrief(announcement);
  if (announcement.code !== undefined && brief === undefined) return announcement.code.startsWith(typed);
  if (announcement.status !== 'ready_for_dev') return false;
  // compat: 0.3.0 drops the announced code when it follows a brief, but keeps the brief.
  if (brief?.textHash === textHash && brief.code?.startsWith(typed)) return true;
  // An edited brief is announced by its hash. compat: 0.3.0 does that for every brief, and 0.1.0 for any issue.
  return textHash.startsWith(typed);
}
