import { truncateMiddle } from '#lib/truncate.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { maskText } from '../../node-tool.ts';
import { type Draft, formatCommand, formatSubject } from './draft.ts';
import type { Lead } from './lead.ts';

/** Less than 2 000 tokens, together with the list of what was not read. */
const MAX_CHARS = 4_800;
const [FIRST_CHARS, STRONG_CHARS, WEAK_CHARS] = [2_600, 1_100, 700];
const MAX_LINE_CHARS = 450;
const [MAX_LEADS, MAX_WEAK_BESIDE_STRONG] = [5, 1];

/** Masks the first drafts, and keeps as much of their evidence as fits. */
export function fitLeads(drafts: readonly Draft[], redact: Redact): Lead[] {
  const strong = drafts.filter(({ isStrong }) => isStrong).length;
  const leads: Lead[] = [];
  let remaining = MAX_CHARS;
  for (const draft of drafts.slice(0, Math.min(MAX_LEADS, strong > 0 ? strong + MAX_WEAK_BESIDE_STRONG : MAX_LEADS))) {
    const object = fitLine(formatSubject(draft.subject), redact);
    const title = fitLine(`${object} ${draft.state}`, redact).replace(/\.*$/, '.');
    if (title.length > remaining) break;
    const share = leads.length === 0 ? FIRST_CHARS : draft.isStrong ? STRONG_CHARS : WEAK_CHARS;
    const floor = Math.max(0, remaining - share);
    remaining -= title.length;
    const evidence: string[] = [];
    for (const line of new Set(draft.evidence.flatMap((each) => (each ? fitLine(each, redact) : [])))) {
      if (remaining - line.length < floor) continue;
      remaining -= line.length;
      evidence.push(line);
    }
    leads.push({ isStrong: draft.isStrong, object, title, evidence, command: fitLine(formatCommand(draft), redact) });
  }
  return leads;
}

/** Messages of Kubernetes end with their cause, so the middle is omitted. */
export function fitLine(text: string, redact: Redact, maxChars = MAX_LINE_CHARS): string {
  return truncateMiddle(maskText(text, redact).trimEnd().replaceAll('\n', ' ⏎ '), maxChars);
}
