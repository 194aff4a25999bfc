import { effectKey } from '../../../protocols/effects.ts';
import type { Answer, Finding } from '../../../protocols/result.ts';
import { tableKey } from '../../ports/tables.ts';
import { getRow } from '../../replica/tables/rows.ts';
import { earlierAnswers, type MemoryParts, type Work } from '../prompts/memory.ts';

/** Name of a finished task's answer among its effects. */
export const RESULT = 'result';

/**
 * Returns earlier answers of a general about the same subject that people have seen. One that was not shown may still
 * be published.
 */
export async function saidBefore(of: Work, parts: MemoryParts): Promise<readonly Answer[]> {
  const said: Answer[] = [];
  for await (const { line, slot, answer } of earlierAnswers(of, parts)) {
    const key = tableKey(line.eventId, slot, effectKey(line.eventId, slot, RESULT));
    if (getRow(parts.tables, 'effects', key)?.done !== undefined) said.push(answer);
  }
  return said;
}

/**
 * Removes from an answer what was said before in the same words. Every event of a subject triggers its generals, and
 * people should not read a remark twice.
 */
export function unsaid(answer: Answer, before: readonly Answer[]): Answer {
  const findings = new Set(before.flatMap((each) => each.findings.map(wordsOf)));
  const advice = new Set(before.flatMap((each) => each.recommendations));
  return {
    ...answer,
    findings: answer.findings.filter((finding) => !findings.has(wordsOf(finding))),
    recommendations: answer.recommendations.filter((text) => !advice.has(text)),
  };
}

/** Ignores the line number, because lines above a remark may be added. */
function wordsOf({ severity, title, detail, where = '' }: Finding): string {
  return JSON.stringify([severity, title, detail, where]);
}
