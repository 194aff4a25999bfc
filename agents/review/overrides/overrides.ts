import type { EventId } from '#protocols/ids.ts';
import { getAcceptedCodes, type OverrideRecord } from '#protocols/records/override-record.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { ReviewedHead } from '#roles/policy/review.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { REASON_PLACEHOLDER } from './override.ts';

/** Who overrode a head or a finding, and why (W14). */
export interface Override {
  /** Login of the person. */
  readonly by: string;
  /** One masked line in the person's words. Untrusted: escape it wherever it is shown. */
  readonly reason: string;
  /** Wall-clock time at which the comment was received. */
  readonly at: number;
  readonly eventId: EventId;
}

export type HeadOverride = Override & ReviewedHead;

export interface FindingOverride extends Override {
  /** The id of the remark, or one of its aliases. */
  readonly remark: string;
}

interface FilesOverride extends Override {
  /** Those of the accepted files. */
  readonly codes: readonly string[];
}

export type AnyOverride = HeadOverride | FindingOverride | FilesOverride;

/** Digits of a sha in the line that people copy. */
export const SHOWN_SHA_DIGITS = 12;

/** Returns all overrides of a pull request, oldest first. */
export function listOverrides(subject: string, tables: Pick<Tables, 'get'>): readonly AnyOverride[] {
  return (getRow(tables, 'overrides', subject) ?? []).map(({ target, by, reason, decidedAt, eventId }) => {
    const codes = getAcceptedCodes(target);
    return { ...(codes ? { codes } : target), by, reason, at: decidedAt, eventId };
  });
}

/** Returns the first override of exactly this head on this base. */
export function getHeadOverride(
  subject: string,
  { base, head }: ReviewedHead,
  tables: Pick<Tables, 'get'>,
): Override | undefined {
  return listOverrides(subject, tables).find((each) => 'head' in each && each.head === head && each.base === base);
}

/** Oldest first. A finding may be listed more than once. */
export function listFindingOverrides(subject: string, tables: Pick<Tables, 'get'>): readonly FindingOverride[] {
  return listOverrides(subject, tables).filter((each) => 'remark' in each);
}

/** Also true for the repeat of an old override, which has the old `at`. */
export function isOverrideRecord(record: MeshRecord): record is OverrideRecord {
  return record.type === 'override';
}

/** Returns the line that a person copies to override a head. */
export function formatOverrideCommand(head: string): string {
  return `/mindmesh override ${head.slice(0, SHOWN_SHA_DIGITS)} ${REASON_PLACEHOLDER}`;
}
