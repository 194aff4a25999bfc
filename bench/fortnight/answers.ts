import { CODE_REVIEWER, findAddedLine, findGeneral } from '../reviews/coverage.ts';
import { joinMessages, type ModelRequest } from '../reviews/model-request.ts';
import { buildAnswer } from '../reviews/scripted-answers.ts';
import { FIX, FLAWS } from './contents.ts';

const OPEN_REMARKS = /<<<OPEN (\w+)\n([\s\S]*?)\nOPEN \1>>>/;

/** The code reviewer reports a planted flaw when its diff shows one, and settles the remark when it shows the fix. */
export function answerFortnight(request: ModelRequest): string {
  const prompt = joinMessages(request.messages);
  // Only the product owner of an issue reads this field.
  if (findGeneral(prompt) !== CODE_REVIEWER) return buildAnswer(request, [], { needs_clarification: false });
  const [, , open] = OPEN_REMARKS.exec(prompt) ?? [];
  if (open !== undefined) {
    const fixed: readonly { id: string }[] = findAddedLine(prompt, FIX) ? JSON.parse(open) : [];
    return buildAnswer(request, [], { settled: fixed.map(({ id }) => id) });
  }
  const findings = Object.entries(FLAWS).flatMap(([severity, { code, title }]) => {
    const place = findAddedLine(prompt, code);
    return place === undefined ? [] : { severity, title, detail: 'Any request can cause this.', ...place };
  });
  return buildAnswer(request, findings);
}
