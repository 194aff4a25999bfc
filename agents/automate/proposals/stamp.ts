import * as z from 'zod';
import { computeDigest } from '#protocols/ids.ts';
import { ManualShareSchema, PROPOSAL_MARKER } from '#protocols/work/proposal.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { OwnIssue } from '#roles/ports/forge/forge.ts';

export const STAMP_DIGITS = 12;
/** Each takes two digests, and a marker has at most 512 characters. */
export const MAX_DECLINED_PROPOSALS = 10;

/**
 * What the marker of an issue says about its proposal, because an issue outlives the records. Maintainers can edit it,
 * so no approval or waiver depends on it.
 */
export const StampSchema = z.object({
  /** Digest of the general's name. It comes first (`isProposalText`). */
  proposal: z.string(),
  /** Hash of the title and the text above the marker, which reveals an edit. */
  sum: z.string(),
  /** Digest of what is proposed. */
  content: z.string(),
  /** Start of the digest of the general's file. */
  file: z.string(),
  /** Digest of that file and the commit of the base branch. */
  basis: z.string(),
  /** Wall-clock milliseconds, before the text was written. */
  at: z.coerce.number().int().nonnegative(),
  /** Pull requests up to this number were closed before the text was written. */
  after: z.coerce.number(),
  /** `content` and `basis` of earlier proposals that people declined, separated by commas, newest first. */
  declined: z.string(),
  /** The task that wrote the text could not check everything. */
  partial: z.literal('yes').optional(),
  manual: ManualShareSchema.optional(),
});
export type Stamp = z.infer<typeof StampSchema>;

export function formatStamp(stamp: Stamp): string {
  return Object.entries(StampSchema.parse(stamp))
    .map((pair) => pair.join('='))
    .join(' ');
}

export function digestGeneral(name: string): string {
  return computeDigest([name], STAMP_DIGITS);
}

/** Ticking a checkbox is not an edit. */
export function computeSum(title: string, text: string): string {
  return issueTextHash({ title, body: text.replaceAll(/([-*+.)] +)\[x\]/gi, '$1[ ]').trimEnd() }).slice(
    0,
    STAMP_DIGITS,
  );
}

/** Returns undefined unless the issue is a proposal. */
export function parseStamp({ title, body }: OwnIssue): { stamp: Stamp; isEdited: boolean } | undefined {
  const [marker = '', pairs = ''] = PROPOSAL_MARKER.exec(body) ?? [];
  const stamp = StampSchema.safeParse(Object.fromEntries(pairs.split(' ').map((pair) => pair.split('=')))).data;
  return stamp && { stamp, isEdited: stamp.sum !== computeSum(title, body.replace(marker, '')) };
}
