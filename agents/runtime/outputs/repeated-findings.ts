import { effectKey } from '#protocols/effects/effects.ts';
import type { Answer, Finding } from '#protocols/work/result.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { type CurrentTask, readEarlierAnswers } from '../../context/prompts/memory.ts';
import { withCurrentTitle } from '../rules/legacy.ts';

/** Name of a finished task's answer among its effects. */
export const RESULT_EFFECT = 'result';

/**
 * Returns a general's earlier answers about the same subject that were published. Findings of an unpublished one may
 * still be published.
 */
export async function loadPublishedAnswers(task: CurrentTask, parts: EventHistoryParts): Promise<readonly Answer[]> {
  const published: Answer[] = [];
  for await (const { line, slot, answer } of readEarlierAnswers(task, parts)) {
    const key = tableKey(line.eventId, slot, effectKey(line.eventId, slot, RESULT_EFFECT));
    if (getRow(parts.tables, 'effects', key)?.done !== undefined) published.push(answer);
  }
  return published;
}

/**
 * Removes findings and recommendations that were already published verbatim. Every event of a subject triggers its
 * generals, and people should not read a remark twice.
 */
export function withoutRepeats(answer: Answer, before: readonly Answer[]): Answer {
  const findings = new Set(before.flatMap((each) => each.findings.map(fingerprint)));
  const advice = new Set(before.flatMap((each) => each.recommendations));
  return {
    ...answer,
    findings: answer.findings.filter((finding) => !findings.has(fingerprint(finding))),
    recommendations: answer.recommendations.filter((text) => !advice.has(text)),
  };
}

/** Ignores the line number, because lines above a remark may be added. */
function fingerprint(finding: Finding): string {
  const { severity, title, detail, where = '' } = withCurrentTitle(finding);
  return JSON.stringify([severity, title, detail, where]);
}
