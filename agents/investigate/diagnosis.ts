import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Result } from '#protocols/work/result.ts';
import { type EventHistory, isEnded, type Task } from '#roles/replica/tables/event-history.ts';
import { takeFirstSentence } from '#roles/text/markdown/first-sentence.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

/** The prompts ask for less if the model is missing information. */
const MIN_CONFIDENCE = 0.5;

export function isInvestigation({ general }: Pick<Task, 'general'>): boolean {
  return hasTrait(general, 'investigates-alerts');
}

export function hasOpenInvestigation({ tasks, distribution }: EventHistory): boolean {
  return [...tasks.filter((task) => !isEnded(task)), ...(distribution?.waiting ?? [])].some(isInvestigation);
}

/** Fixed rules and incomplete results state their limits in other words. */
export function isUnsure(result: Result): boolean {
  return getAnswerer(result).judges && result.incomplete === undefined && result.answer.confidence < MIN_CONFIDENCE;
}

/** Returns the first sentence of an investigation, and a label that says how far it can be trusted. */
export function summarizeDiagnosis(result: Result): {
  readonly label: string;
  readonly sentence: string;
} {
  const { answer, incomplete, change, isFromLeads } = result;
  const isUnconfirmed = change?.verdict === 'unconfirmed';
  // Such a summary starts with a paragraph for the verdict.
  const text = isUnconfirmed ? answer.summary.replace(/^.*\n\n/, '') : answer.summary;
  const label = isFromLeads ? 'Diagnosis without a model' : incomplete ? 'Partial diagnosis' : 'Diagnosis';
  return {
    label: isUnconfirmed ? `${label} (unconfirmed)` : `${label}${isUnsure(result) ? ' (unsure)' : ''}`,
    sentence: takeFirstSentence(maskSecrets(text)).replaceAll(/\s+/g, ' '),
  };
}
