import type { LLMock } from '@copilotkit/aimock';
import { CHECK_PROMPT } from '../../fakes/findings-check.ts';
import { DEFECTS, PULLS, type Pull, pathOf, UNREVIEWED } from './pulls.ts';

export const LESSON = 'Amounts are whole cents everywhere in this repository.';
export const ASKED = 'Did a change of today touch the checkout?';

const SILENT = { findings: [], recommendations: [], confidence: 0.9 };
const USAGE = { prompt_tokens: 9_400, completion_tokens: 350, total_tokens: 9_750 };

interface Request {
  readonly messages: readonly { readonly role: string; readonly content?: unknown }[];
}

/** Adds reviews, a conversation and investigations to the answers of the story. */
export function scriptWeek(model: LLMock): void {
  model.prependFixture({
    match: { predicate: (request) => answer(request) !== undefined },
    response: (request) => answer(request) ?? say({}),
  });
}

const say = (value: object) => ({ content: JSON.stringify(value), usage: USAGE });

function answer({ messages }: Request) {
  const prompt = messages.map(({ content }) => String(content)).join('\n');
  if (CHECK_PROMPT.test(prompt)) return undefined;
  if (prompt.includes('<<<THREAD'))
    return say({ reply: 'Then it is exact.', isRemarkWrong: true, lesson: { quote: LESSON, paths: ['src'] } });
  if (prompt.includes('You are triage-general') && prompt.includes('HighErrorRate'))
    return investigate(messages.some(({ role }) => role === 'tool'));
  if (prompt.includes(ASKED)) return say({ ...SILENT, summary: 'Yes: payments are retried since this morning.' });
  const pull = PULLS.find((each) => prompt.includes(pathOf(each)));
  if (pull === undefined) return undefined;
  if (!prompt.includes('You are code-review-general')) return say({ ...SILENT, summary: 'Nothing in my field.' });
  return pull.title === UNREVIEWED ? { content: 'Looks good to me!', usage: USAGE } : review(pull, prompt);
}

function investigate(isAnswered: boolean) {
  if (isAnswered) return say({ ...SILENT, labels: [], summary: 'Retried payments overload the gateway.' });
  return { toolCalls: [{ name: 'ask_general', arguments: JSON.stringify({ general: 'security', question: ASKED }) }] };
}

function review(pull: Pull, prompt: string) {
  const open: { id: string }[] = JSON.parse(/<<<OPEN \w+\n(.*?)\nOPEN \w+>>>/s.exec(prompt)?.[1] ?? '[]');
  if (open.length > 0)
    return say({ ...SILENT, summary: 'All findings are addressed.', settled: open.map(({ id }) => id) });
  const findings = pull.defects.map((name, index) => {
    const { code: _, ...finding } = DEFECTS[name];
    return { ...finding, where: pathOf(pull), line: index + 2 };
  });
  return say({ ...SILENT, summary: `Adds a handler in \`${pathOf(pull)}\`.`, findings });
}
