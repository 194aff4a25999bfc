import { type ChatCompletionRequest, getTextContent, type LLMock } from '@copilotkit/aimock';
import { CHECK_PROMPT } from '../../fakes/findings-check.ts';
import { ENDED, FIRING } from './incidents.ts';
import { DEFECTS, PULLS, type Pull, pathOf, UNREVIEWED } from './pulls.ts';

export const LESSON = 'Amounts are whole cents everywhere in this repository.';
export const ASKED = 'Did a change of today touch the checkout?';

const SILENT = { findings: [], recommendations: [], confidence: 0.9 };
const USAGE = { prompt_tokens: 9_400, completion_tokens: 350, total_tokens: 9_750 };

/** Adds reviews, a conversation and investigations to the answers of the story. */
export function scriptWeek(model: LLMock): void {
  model.prependFixture({
    match: { predicate: (request) => answer(request) !== undefined },
    response: (request) => answer(request) ?? say({}),
  });
}

const say = (value: object) => ({ content: JSON.stringify(value), usage: USAGE });

function answer({ messages }: ChatCompletionRequest) {
  const prompt = messages.map(({ content }) => getTextContent(content)).join('\n');
  if (CHECK_PROMPT.test(prompt)) return undefined;
  if (prompt.includes('<<<THREAD'))
    return say({ reply: 'Then it is exact.', isRemarkWrong: true, lesson: { quote: LESSON, paths: ['src'] } });
  if (prompt.includes('You are triage-general') && prompt.includes(ENDED.log)) return blameDatabase();
  if (prompt.includes('You are triage-general') && prompt.includes(FIRING.log)) return traceRollout(prompt);
  if (prompt.includes(ASKED)) return say({ ...SILENT, summary: 'Yes: payments are retried since this morning.' });
  const pull = PULLS.find((each) => prompt.includes(pathOf(each)));
  if (pull === undefined) return undefined;
  if (!prompt.includes('You are code-review-general')) return say({ ...SILENT, summary: 'Nothing in my field.' });
  return pull.title === UNREVIEWED ? { content: 'Looks good to me!', usage: USAGE } : review(pull, prompt);
}

function blameDatabase() {
  return say({
    ...SILENT,
    labels: [],
    summary: ENDED.diagnosis,
    findings: [
      { severity: 'high', title: 'The database rejects connections', detail: `The log ends with \`${ENDED.log}\`.` },
    ],
    recommendations: ['End the idle sessions of postgres.'],
    change: { cause: 'unknown', reason: 'The error comes from the database.' },
  });
}

/** Reads the commits of the rollout in the leads, and blames the pull request between them. */
function traceRollout(prompt: string) {
  const [, from, to] = /commit was (\w+), is (\w+)/.exec(prompt) ?? [];
  const [, number] = /pull request #(\d+) "/.exec(prompt) ?? [];
  const call = (name: string, args: object) => ({ name, arguments: JSON.stringify(args) });
  if (number === undefined) {
    const question = call('ask_general', { general: 'security', question: ASKED });
    return { toolCalls: [call('code_changes', { from, to }), call('code_diff', { from, to }), question], usage: USAGE };
  }
  const reason = 'The log names line 2, which this pull request added.';
  return say({
    ...SILENT,
    labels: [],
    summary: `${FIRING.diagnosis} The first crash came a minute after the last rollout.`,
    findings: [
      {
        severity: 'high',
        title: 'The gateway rejects payments',
        detail: `The log ends with \`${FIRING.log}\`.`,
        where: 'Deployment shop/orders',
      },
      {
        severity: 'medium',
        title: 'No Pod is ready',
        detail: 'The container has restarted 4 times.',
        where: 'Deployment shop/orders',
      },
    ],
    recommendations: [`Revert #${number}.`, 'Wait between retries before you deploy it again.'],
    change: { cause: 'code', reason, pullRequest: Number(number), path: 'src/retry-failed.js', line: 2 },
  });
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
