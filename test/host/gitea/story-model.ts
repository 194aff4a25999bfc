import type { LLMock } from '@copilotkit/aimock';
import { changeFor } from '../../e2e/issue-story.ts';
import { scriptedGenerals } from '../../e2e/scripted-generals.ts';

export const PATH = 'src/discount.js';
export const FINDING = {
  severity: 'medium',
  title: 'The discount yields fractions of a cent',
  detail: 'Prices are whole cents, but `discount([999])` returns `899.1`, which cannot be charged.',
  where: PATH,
  line: 5,
  replacement: '  return Math.round(total(prices) * 0.9);',
} as const;
export const REPLY = 'Right. Please round down, in favour of the customer.';
export const FIX_NOTE = 'The result is rounded down now: 999 cents become 899.';

const DEVELOPER = 'You write code and its tests for an issue';
const REVIEW = { summary: 'Adds a discount of a tenth.', findings: [], recommendations: [], confidence: 0.9 };
const CODE = `import { total } from './total.js';

/** Returns the total less a tenth, in cents. */
export function discount(prices) {
  return total(prices) * 0.9;
}
`;

/** Returns a model whose developer makes a mistake, whose reviewer finds it, and whose developer mends it when told. */
export async function startStoryModel(): Promise<LLMock> {
  const model = await scriptedGenerals(['discount']);
  const script = (match: { systemMessage?: string; userMessage: RegExp }, answer: object) =>
    model.prependFixture({ match, response: { content: JSON.stringify(answer) } });
  script({ userMessage: /^Event of kind pr_created/ }, REVIEW);
  script(
    { userMessage: /^Event of kind pr_created.*\nYou are code-review-general/s },
    { ...REVIEW, findings: [FINDING] },
  );
  const change = { tests: [], remove: [], notes: '', confidence: 0.9 };
  const files = Object.entries({ ...changeFor('discount'), [PATH]: CODE });
  const [source, test] = files.map(([path, code]) => ({ path, code, edits: [] }));
  script(
    { systemMessage: DEVELOPER, userMessage: /Write the change and its tests/ },
    { ...change, commitMessage: 'Add a discount for totals', files: [source], tests: [test] },
  );
  const edits = [{ search: 'total(prices) * 0.9', replace: 'Math.floor(total(prices) * 0.9)' }];
  script(
    { systemMessage: DEVELOPER, userMessage: new RegExp(REPLY) },
    {
      ...change,
      commitMessage: 'Round the discount down',
      notes: FIX_NOTE,
      files: [{ path: PATH, code: null, edits }],
    },
  );
  return model;
}

/** Makes the reviewer find that the next commit settles its remark. */
export function scriptSettled(model: LLMock, remarkId: string): void {
  model.prependFixture({
    match: { userMessage: /^Event of kind pr_updated.*\nYou are code-review-general/s },
    response: { content: JSON.stringify({ ...REVIEW, settled: [remarkId] }) },
  });
}
