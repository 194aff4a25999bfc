import { after } from 'node:test';
import type { FixtureMatch, LLMock } from '@copilotkit/aimock';
import { changeFor } from '../../e2e/issue-story.ts';
import { hasBeenTold, matchReview, scriptedGenerals } from '../../e2e/scripted-generals.ts';

export const PATH = 'src/discount.js';
export const CODE = `import { total } from './total.js';

/** Returns the total less a tenth, in cents. */
export function discount(prices) {
  return total(prices) * 0.9;
}
`;
export const FINDING = {
  severity: 'medium',
  title: 'The discount yields fractions of a cent',
  detail: 'Prices are whole cents, but `discount([999])` returns `899.1`, which cannot be charged.',
  where: PATH,
  line: 5,
  replacement: '  return Math.round(total(prices) * 0.9);',
} as const;
export const REPLY = 'Please round down, in favour of the customer.';
export const FIX_NOTE = 'The result is rounded down now: 999 cents become 899.';
export const DESCRIPTION = 'Adds a discount of a tenth, rounded down to whole cents.';
export const REPAIR_NOTE = 'The rounding stays as alice requested.';

const DEVELOPER = 'You write code and its tests for an issue';
const PROVER = 'You check one finding of a code review by writing one test.';
export const REQUESTED = new RegExp(`<<<REQUESTS \\w+\n=== alice on ${PATH}:\\d+\n${REPLY}`);
const REVIEW = { summary: 'Adds a discount of a tenth.', findings: [], recommendations: [], confidence: 0.9 };

type Step = 'review' | 'build' | 'prove';

interface Pause {
  readonly step: Step;
  readonly resumed: Promise<void>;
  resume(): void;
  /** True once a node waits for the answer. */
  isReached: boolean;
}

/**
 * The developer's first change fails its own test. Its second has a defect, which the code reviewer finds and which the
 * developer fixes when a person asks.
 */
export class ScriptedModel {
  readonly #server: LLMock;
  #pause: Pause | undefined;

  private constructor(server: LLMock) {
    this.#server = server;
    this.#script({ userMessage: /^Event of kind pr_created/ }, REVIEW);
    this.#script({ userMessage: matchReview('pr_created') }, { ...REVIEW, findings: [FINDING] }, 'review');
    const change = { tests: [], remove: [], notes: '', confidence: 0.9 };
    const files = Object.entries({ ...changeFor('discount'), [PATH]: CODE.replace('0.9', '0.8') });
    const [source, test] = files.map(([path, code]) => ({ path, code, edits: [] }));
    const commitMessage = 'Add a discount for totals';
    const edit = (search: string, replace: string) => [{ path: PATH, code: null, edits: [{ search, replace }] }];
    this.#script(
      { systemMessage: DEVELOPER, userMessage: /Write the change and its tests/ },
      { ...change, commitMessage, files: [source], tests: [test] },
    );
    // Only a real run of the test prints these numbers.
    this.#script(
      { systemMessage: DEVELOPER, userMessage: /24 !== 27/ },
      { ...change, commitMessage, files: edit('0.8', '0.9') },
      'build',
    );
    this.#script(
      { systemMessage: DEVELOPER, userMessage: new RegExp(REPLY) },
      {
        ...change,
        commitMessage: 'Round the discount down',
        notes: FIX_NOTE,
        description: DESCRIPTION,
        files: edit('total(prices) * 0.9', 'Math.floor(total(prices) * 0.9)'),
      },
    );
  }

  static async start(): Promise<ScriptedModel> {
    const model = new ScriptedModel(await scriptedGenerals(['discount']));
    after(() => {
      model.#pause?.resume();
      return model.#server.stop();
    });
    return model;
  }

  get url(): string {
    return `${this.#server.url}/v1`;
  }

  /** Holds back the answers of a step, so that a node can be stopped in the middle of it. */
  pauseAt(step: Step): Readonly<Pause> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#pause = { step, resumed: promise, resume: resolve, isReached: false };
    return this.#pause;
  }

  /** Makes the reviewer find these in the pull requests that are opened from now on. */
  find(...findings: readonly object[]): void {
    this.#script({ userMessage: matchReview('pr_created') }, { ...REVIEW, findings });
  }

  /** Makes the reviewers answer a person's question. */
  answer(question: string, reply: string): void {
    this.#script({ predicate: hasBeenTold(new RegExp(question)) }, { reply, isRemarkWrong: false, lesson: null });
  }

  /** Makes the developer answer with this test, however often it is asked to prove the finding. */
  prove({ title }: { readonly title: string }, test: object): void {
    const answer = { verdict: 'test', reason: 'The test checks the returned amount.', test, fix: [] };
    this.#script({ systemMessage: PROVER, predicate: hasBeenTold(new RegExp(title)) }, answer, 'prove');
  }

  /** Makes the developer fix the finding by its suggestion, without writing a test. */
  fix(): void {
    const edits = [{ search: CODE.split('\n')[FINDING.line - 1], replace: FINDING.replacement }];
    const change = { files: [{ path: PATH, code: null, edits }], tests: [], remove: [], notes: '', confidence: 0.9 };
    this.#script({ systemMessage: DEVELOPER }, { ...change, commitMessage: 'Round the discount' });
  }

  /** Makes the developer change nothing in a repair, if its prompt has the request. */
  keepRequested(): void {
    const change = { files: [], tests: [], remove: [], commitMessage: '', notes: REPAIR_NOTE, confidence: 0.9 };
    this.#script({ systemMessage: DEVELOPER, userMessage: REQUESTED }, change);
  }

  /** Makes the reviewer find that the next commit settles its remark, if it is shown this text. */
  settle(remarkId: string, shown = /./): void {
    this.#script(
      { userMessage: matchReview('pr_updated'), predicate: hasBeenTold(shown) },
      { ...REVIEW, settled: [remarkId] },
    );
  }

  #script(match: FixtureMatch, answer: object, step?: Step): void {
    const response = async () => {
      if (step !== undefined && this.#pause?.step === step) {
        this.#pause.isReached = true;
        await this.#pause.resumed;
      }
      return { content: JSON.stringify(answer) };
    };
    this.#server.prependFixture({ match, response });
  }
}
