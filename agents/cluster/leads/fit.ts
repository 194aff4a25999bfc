import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { maskText } from '../../context/tools/node-tool.ts';
import { type Draft, formatCommand, formatSubject } from './draft.ts';
import type { Lead } from './lead.ts';
import { hasQuotation, omitQuotations, truncateQuoting } from './quote.ts';

/** Less than 2 000 tokens, together with the list of what was not read. */
export const MAX_CHARS = 4_800;
export const MAX_LEADS = 8;
const MAX_WEAK_LEADS = 3;
const [MAX_LINE_CHARS, MAX_LATER_TITLE_CHARS] = [450, 280];
/** The most evidence of one lead. */
const [FIRST_CHARS, STRONG_CHARS, WEAK_CHARS] = [2_400, 900, 450];
/**
 * Without a model, leads are posted as they are, and logs name customers. A user at a server is evidence: it is in a
 * URL, has a port, or is at a Service.
 */
const MAIL_ADDRESS =
  /(?<![\w.+-]|:\/\/[^\s/@]{0,100})[\w.+-]{1,64}@(?![a-z\d.-]+(?::\d|\.svc\b))[a-z\d-]+(?:\.[a-z\d-]+)*\.[a-z]{2,}\b/gi;

/** Masks the first drafts. Each keeps its title, and the earlier ones as much of their evidence as fits. */
export function fitLeads(drafts: readonly Draft[], redact: Redact, maxLeads = MAX_LEADS): Lead[] {
  const strong = drafts.filter(({ isStrong }) => isStrong).length;
  const titled = drafts
    .slice(0, Math.min(maxLeads, strong + Math.max(MAX_WEAK_LEADS, maxLeads / 10)))
    .map((draft, at) => {
      const text = `${formatSubject(draft.subject)} ${draft.isUnrelated ? omitQuotations(draft.state) : draft.state}`;
      return { draft, title: fitLine(text, redact, at === 0 ? MAX_LINE_CHARS : MAX_LATER_TITLE_CHARS) };
    });
  let remaining = (MAX_CHARS * maxLeads) / MAX_LEADS - sumBy(titled, ({ title }) => title.length);
  return titled.map(({ draft, title }, at) => {
    const floor = Math.max(0, remaining - (at === 0 ? FIRST_CHARS : draft.isStrong ? STRONG_CHARS : WEAK_CHARS));
    const fitted = fitEvidence(draft, redact);
    const isRepeated = (text: string, at: number) =>
      [title, ...fitted.slice(0, at).map((each) => each.text)].some((earlier) =>
        earlier.includes(text.replace(/^log of \S+: /, '')),
      );
    const lines = fitted.filter(({ text }, at) => !isRepeated(text, at));
    const evidence: string[] = [];
    for (const { text } of lines) {
      if (remaining - text.length < floor) continue;
      remaining -= text.length;
      evidence.push(text);
    }
    if (evidence.length < lines.length) evidence.push(`[${plural(lines.length - evidence.length, 'more line')}]`);
    const [object = '', command = ''] = [formatSubject(draft.subject), formatCommand(draft)].map((text) =>
      maskText(text, redact),
    );
    const routine = lines.filter(({ text, isRoutine }) => isRoutine && evidence.includes(text)).map(({ text }) => text);
    const { isStrong, isUnrelated } = draft;
    return { isStrong, isUnrelated, object, title: title.replace(/\.*$/, '.'), evidence, routine, command };
  });
}

function fitEvidence({ evidence, isUnrelated }: Draft, redact: Redact): { text: string; isRoutine: boolean }[] {
  return evidence.flatMap((line) => {
    const [text, isRoutine] = typeof line === 'object' ? [line.routine, true] : [line, false];
    return !text || (isUnrelated && hasQuotation(text)) ? [] : { text: fitLine(text, redact), isRoutine };
  });
}

/** Messages of Kubernetes end with their cause, so the middle is omitted. */
export function fitLine(text: string, redact: Redact, maxChars = MAX_LINE_CHARS): string {
  const masked = maskText(text, redact).replace(MAIL_ADDRESS, '[address]');
  return truncateQuoting(masked.trimEnd().replaceAll('\n', ' ⏎ '), maxChars);
}
