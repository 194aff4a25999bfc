import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { truncateMiddle } from '#lib/truncate.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { maskText } from '../../context/tools/node-tool.ts';
import { type Draft, formatCommand, formatSubject } from './draft.ts';
import type { Lead } from './lead.ts';

/** Less than 2 000 tokens, together with the list of what was not read. */
export const MAX_CHARS = 4_800;
export const MAX_LEADS = 8;
const MAX_WEAK_LEADS = 3;
const [MAX_LINE_CHARS, MAX_LATER_TITLE_CHARS] = [450, 280];
/** The most evidence of one lead. */
const [FIRST_CHARS, STRONG_CHARS, WEAK_CHARS] = [2_400, 900, 450];
/** Without a model, leads are posted as they are, and logs name customers. */
const MAIL_ADDRESS = /[\w.+-]{1,64}@[a-z\d-]+(?:\.[a-z\d-]+)*\.[a-z]{2,}\b/gi;

/** Masks the first drafts. Each keeps its title, and the earlier ones as much of their evidence as fits. */
export function fitLeads(drafts: readonly Draft[], redact: Redact, maxLeads = MAX_LEADS): Lead[] {
  const strong = drafts.filter(({ isStrong }) => isStrong).length;
  const titled = drafts
    .slice(0, Math.min(maxLeads, strong + Math.max(MAX_WEAK_LEADS, maxLeads / 10)))
    .map((draft, at) => {
      const text = `${formatSubject(draft.subject)} ${draft.state}`;
      return { draft, title: fitLine(text, redact, at === 0 ? MAX_LINE_CHARS : MAX_LATER_TITLE_CHARS) };
    });
  let remaining = (MAX_CHARS * maxLeads) / MAX_LEADS - sumBy(titled, ({ title }) => title.length);
  return titled.map(({ draft, title }, at) => {
    const floor = Math.max(0, remaining - (at === 0 ? FIRST_CHARS : draft.isStrong ? STRONG_CHARS : WEAK_CHARS));
    const fitted = draft.evidence.flatMap((line) => (line ? fitLine(line, redact) : []));
    const isRepeated = (line: string, at: number) =>
      [title, ...fitted.slice(0, at)].some((earlier) => earlier.includes(line.replace(/^log of \S+: /, '')));
    const lines = fitted.filter((line, at) => !isRepeated(line, at));
    const evidence: string[] = [];
    for (const line of lines) {
      if (remaining - line.length < floor) continue;
      remaining -= line.length;
      evidence.push(line);
    }
    if (evidence.length < lines.length) evidence.push(`[${plural(lines.length - evidence.length, 'more line')}]`);
    const [object = '', command = ''] = [formatSubject(draft.subject), formatCommand(draft)].map((text) =>
      maskText(text, redact),
    );
    return { isStrong: draft.isStrong, object, title: title.replace(/\.*$/, '.'), evidence, command };
  });
}

/** Messages of Kubernetes end with their cause, so the middle is omitted. */
export function fitLine(text: string, redact: Redact, maxChars = MAX_LINE_CHARS): string {
  const masked = maskText(text, redact).replace(MAIL_ADDRESS, '[address]');
  return truncateMiddle(masked.trimEnd().replaceAll('\n', ' ⏎ '), maxChars);
}
