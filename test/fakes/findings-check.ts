import { getTextContent, type LLMock } from '@copilotkit/aimock';

export interface ShownFinding {
  readonly id: string;
  readonly title: string;
  readonly detail: string;
}

/** Returns what a model says of a finding; undefined lets it stand. */
export type Decide = (finding: ShownFinding, all: readonly ShownFinding[]) => object | undefined;

/** Matches the message of a check of findings. */
export const CHECK_PROMPT = /^<<<FINDINGS \w+\n(.*?)\nFINDINGS \w+>>>/ms;

export function answerCheck(prompt: string, decide: Decide = () => undefined) {
  const parse = (pattern: RegExp): ShownFinding[] => JSON.parse(pattern.exec(prompt)?.[1] ?? '[]');
  const findings = parse(CHECK_PROMPT);
  const all = [...parse(/^<<<EARLIER \w+\n(.*?)\nEARLIER \w+>>>/ms), ...findings];
  return {
    verdicts: findings.map((each) => ({
      id: each.id,
      reason: 'It does.',
      verdict: 'real-problem',
      ...decide(each, all),
    })),
  };
}

/** Makes a model answer checks of findings. The first fixture that matches counts, so call this first. */
export function scriptCheck(model: LLMock, decide?: Decide): void {
  model.on({ userMessage: CHECK_PROMPT }, ({ messages }) => {
    const prompt = getTextContent(messages.find(({ role }) => role === 'user')?.content ?? null);
    return { content: JSON.stringify(answerCheck(prompt ?? '', decide)) };
  });
}
