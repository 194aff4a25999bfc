import { type ChatCompletionRequest, getTextContent, LLMock } from '@copilotkit/aimock';
import { scriptCheck } from '../fakes/findings-check.ts';
import { ANSWER, changeFor, REVIEWS } from './issue-story.ts';

/** Leads to no visible reaction. */
const SILENT = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };

export const QUESTION = 'Which items get the discount?';

/**
 * Returns a model server with the answers of every general in the story of one issue. Answers depend on the request,
 * not on its number, so a repeat after a crash gets the same answer.
 * @param names functions that a developer builds
 */
export async function scriptedGenerals(names: readonly string[] = []): Promise<LLMock> {
  const model = new LLMock({ port: 0 });
  scriptCheck(model);
  for (const name of names) scriptDeveloper(model, name);
  const owner = 'You are a product owner analysing an issue';
  const clear = { needs_clarification: false, questions: [], refined_description: 'Totals get a discount of a tenth.' };
  const unclear = { needs_clarification: true, questions: [QUESTION], refined_description: '' };
  const isAnswered = new RegExp(`Questions that you have already asked[^]*${ANSWER}`);
  model.on({ systemMessage: owner, userMessage: isAnswered }, { content: JSON.stringify(clear) });
  model.on({ systemMessage: owner }, { content: JSON.stringify(unclear) });
  for (const [i, title] of REVIEWS.entries()) {
    const general = i === 0 ? 'code-review-general' : 'security-general';
    const finding = { severity: 'low', title, detail: 'Worth a look before it is merged.' };
    const answer = { ...SILENT, summary: 'A small change.', findings: [finding] };
    // There is nothing new to say about later events, e.g. of a review.
    model.on({ userMessage: matchReview('pr_created', general) }, { content: JSON.stringify(answer) });
  }
  // Generals that set labels are asked for labels.
  for (const systemMessage of ['You are triage-general', 'You are priority-general']) {
    model.on({ systemMessage }, { content: JSON.stringify({ ...SILENT, labels: [] }) });
  }
  model.on({ userMessage: /./ }, { content: JSON.stringify(SILENT) });
  await model.start();
  return model;
}

/** Matches the prompt of a review, in which the role of the general may precede or follow the event. */
export function matchReview(kind: string, general = 'code-review-general', text = ''): RegExp {
  return new RegExp(`^(?=(?:[^]*\n)?Event of kind ${kind})(?=(?:[^]*\n)?You are ${general})(?=[^]*${text})`);
}

/** Matches all user messages of a conversation, whereas `userMessage` matches only the last. */
export function hasBeenTold(pattern: RegExp): (request: ChatCompletionRequest) => boolean {
  return ({ messages }) =>
    pattern.test(
      messages.flatMap(({ role, content }) => (role === 'user' ? [getTextContent(content)] : [])).join('\n'),
    );
}

/**
 * Makes the developer write a patch that fails its own test, and fix it when told so. Without the answer below the
 * issue it has nothing to say.
 */
function scriptDeveloper(model: LLMock, name: string): void {
  const [[path = '', code = ''] = [], [test = '', testCode = ''] = []] = Object.entries(changeFor(name));
  const plan = {
    summary: `A ${name}.`,
    kind: 'feature',
    wants: ['src/total.js'],
    confidence: 0.9,
    files: [{ path, action: 'create', what: `The ${name}.` }],
    tests: [{ path: test, what: 'Its test.' }],
  };
  const change = { remove: [], commitMessage: `feat: ${name} for totals`, notes: '', confidence: 0.9 };
  const wrong = { path, code: code.replace('0.9', '0.8'), edits: [] };
  const mended = { path, code: null, edits: [{ search: '0.8', replace: '0.9' }] };
  const answers = {
    'Plan the change:': plan,
    'Write the change and its tests': {
      ...change,
      files: [wrong],
      tests: [{ path: test, code: testCode, edits: [] }],
    },
    // Released builds, which some tests run, say "it".
    '(?:Fix the problem\\.|(?:Fix|Mend) it:)': { ...change, files: [mended], tests: [] },
    'Answer the review:': {
      ...change,
      commitMessage: `docs: what the ${name} is`,
      notes: 'It says so now.',
      tests: [],
      files: [{ path, code: null, edits: [{ search: 'export const', replace: `/** The ${name}. */\nexport const` }] }],
    },
  };
  for (const [task, answer] of Object.entries(answers)) {
    const predicate = hasBeenTold(new RegExp(`A ${name} for totals[^]*${ANSWER}`));
    model.on(
      { systemMessage: 'You write code and its tests for an issue', userMessage: new RegExp(task), predicate },
      { content: JSON.stringify(answer) },
    );
  }
}
