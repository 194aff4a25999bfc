import type { Answer, Finding } from '#protocols/work/result.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import { formatCoverage, type Lead, type Leads } from '../cluster/leads/lead.ts';

const MAX_COMMANDS = 3;
const UNRELATED_NOTE = 'Leads that nothing connects to the alert are weak, and their evidence is omitted.';

/**
 * Turns leads into the diagnosis for which no model was used. Its first sentence is shown alone.
 * @param why opens the sentence that says so
 */
export function toLeadsAnswer(found: Leads, why = 'No model was asked'): Answer {
  const { scope, omitted, unread, isBlind } = found;
  const leads = found.leads.map(toPosted);
  const related = leads.filter(({ isUnrelated }) => !isUnrelated);
  const strong = leads.filter(({ isStrong }) => isStrong);
  const nothing = isBlind
    ? `No cause was found, because the Pods of ${scope} could not be read.`
    : `No strong lead was found in ${scope}.`;
  // A weak lead comes before strong ones only if it is about the alert's own workload, and they are not.
  const first = strong.length > 0 ? leads[0] : undefined;
  const summary = [
    toSentence(first?.title ?? nothing),
    ...(first?.isStrong === false ? [`Perhaps unrelated: ${strong[0]?.title}`] : []),
    ...(related.length < leads.length ? [UNRELATED_NOTE] : []),
    `${why}, so this comes only from general checks of Kubernetes objects.`,
    ...(first || isBlind ? [] : [formatCoverage(found)].filter(Boolean)),
    ...(unread.length > 0 ? [toSentence(`Not read: ${unread.map((each) => each.replace(/\.$/, '')).join('; ')}`)] : []),
  ];
  const commands = new Set((first ? [first, ...strong] : related).map(({ command }) => `Run \`${command}\`.`));
  return fitAnswer({
    summary: summary.join(' '),
    findings: leads.map(toFinding),
    recommendations: [...commands].slice(0, MAX_COMMANDS),
    // The checks are sure of what they saw, but not that it explains the alert.
    confidence: first?.isStrong ? 0.5 : 0.1,
    omitted,
  });
}

/** A chat or a forge gets only errors, and only of what the alert concerns. No text of a cluster may look like a command. */
function toPosted(lead: Lead): Lead {
  const { title, evidence, routine = [], isUnrelated } = lead;
  const posted = isUnrelated ? [] : evidence.filter((line) => !routine.includes(line));
  const toPlain = (text: string) => text.replaceAll('`', "'");
  return { ...lead, title: toPlain(title), evidence: posted.map(toPlain) };
}

function toFinding({ isStrong, title, evidence, object }: Lead): Finding {
  return { severity: isStrong ? 'high' : 'low', title, detail: evidence.join('\n'), where: object };
}

function toSentence(text: string): string {
  return text.endsWith('.') ? text : `${text}.`;
}
