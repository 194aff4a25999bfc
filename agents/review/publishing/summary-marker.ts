import { z } from 'zod';
import { escapeControls, unicodeEscape } from '#lib/control-characters.ts';
import { parseJson } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { DismissalSchema } from '#protocols/work/dismissal.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { DismissedRemark, Remark } from '../remarks/remarks.ts';

/** A remark in the hidden line of a summary, from which it is restored after its records have expired. */
const MarkedRemarkSchema = z.object({
  id: z.string(),
  head: z.string(),
  path: z.string().optional(),
  line: z.int().positive().optional(),
  severity: z.enum(SEVERITIES),
  title: z.string(),
  by: z.array(z.string()),
  isWish: z.literal(true).optional(),
  isBlocking: z.literal(true).optional(),
  isByRules: z.literal(true).optional(),
  /** Offsets of the detail in the remark's list item. A copy would halve the space for details. */
  detail: z.tuple([z.int(), z.int()]).optional(),
});
export type MarkedRemark = z.infer<typeof MarkedRemarkSchema>;

const MarkedDismissalSchema = MarkedRemarkSchema.omit({ detail: true }).extend({
  aliases: z.array(z.string()).readonly().optional(),
  dismissal: DismissalSchema,
});

const MAX_TITLE_CHARS = 500;
/** Untrusted text never starts a line of a summary, so it cannot forge this one. */
const SUMMARY_MARKER = /(?:^|\n)<!-- remarks=([^\n]*) -->(?:\n|$)/;
/** Everything in the other marker is open. */
const DISMISSED_MARKER = /(?:^|\n)<!-- dismissed=([^\n]*) -->(?:\r?\n|$)/;
const ITEM_MARKER = /^[^\n]* <!-- remark=([0-9a-f]{6})[ =\w]* -->(?:\n|$)/;
const RESTORED = { isSettled: false, isOnLine: false, isRestored: true } as const;

/** Ends the first line of a list item. */
export function formatItemMarker({ id, severity, isWish, isBlocking }: Remark): string {
  return `<!-- remark=${id}${isWish ? ` test=${severity}` : isBlocking ? ' blocking' : ''} -->`;
}

export function toMarkedRemark(remark: Remark, detail: MarkedRemark['detail'], redact: Redact): MarkedRemark {
  const { id, head, path, line, severity, title, by, isWish, isBlocking, isByRules } = remark;
  return {
    id,
    head,
    path: path && redact(path),
    line,
    severity,
    title: truncate(redact(title), MAX_TITLE_CHARS),
    by: by.map(redact),
    isWish,
    isBlocking: isBlocking || undefined,
    isByRules: isByRules || undefined,
    detail,
  };
}

export function formatSummaryMarker(remarks: readonly MarkedRemark[]): string {
  return formatMarker('remarks', remarks);
}

export function formatDismissedMarker(remarks: readonly DismissedRemark[], redact: Redact): string {
  const marked = remarks.map((remark): z.infer<typeof MarkedDismissalSchema> => {
    const { how, by, reason, pull } = remark.dismissal;
    const dismissal = { how, by: redact(by), reason: reason && redact(reason), pull };
    return { ...toMarkedRemark(remark, undefined, redact), aliases: remark.aliases, dismissal };
  });
  return marked.length === 0 ? '' : formatMarker('dismissed', marked);
}

/** Escapes whatever could end the HTML comment, or be taken for a mention, a reference or a link in the raw text. */
function formatMarker(name: string, remarks: readonly object[]): string {
  return `<!-- ${name}=${escapeControls(JSON.stringify(remarks)).replaceAll(/[<>@#(]/g, unicodeEscape)} -->`;
}

/** Returns the remarks that a summary lists as dismissed. */
export function parseDismissedMarker(summary = ''): readonly DismissedRemark[] {
  const marked = z.array(MarkedDismissalSchema).safeParse(parseJson(DISMISSED_MARKER.exec(summary)?.[1] ?? '')).data;
  return (marked ?? []).map(({ isBlocking = false, isByRules = false, ...remark }) => ({
    ...remark,
    ...RESTORED,
    detail: '',
    isBlocking,
    isByRules,
  }));
}

/** Returns the remarks that a summary lists; undefined if it has no valid marker. */
export function parseSummaryMarker(summary: string): readonly Remark[] | undefined {
  const marked = z.array(MarkedRemarkSchema).safeParse(parseJson(SUMMARY_MARKER.exec(summary)?.[1] ?? '')).data;
  const items = new Map(splitItems(summary).map((item) => [ITEM_MARKER.exec(item)?.[1], item]));
  return marked?.map(({ detail: [from, to] = [0, 0], isBlocking = false, isByRules = false, ...remark }) => ({
    ...remark,
    detail: (items.get(remark.id) ?? '').slice(from, to).replaceAll('\n  ', '\n').trim(),
    isBlocking,
    isByRules,
    ...RESTORED,
  }));
}

/** Splits a summary into lines, each with the indented lines below it: a detail with code. */
export function splitItems(summary: string): readonly string[] {
  return summary.split(/\n(?![ \n])/);
}
