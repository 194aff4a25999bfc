import type { EventId } from '../../../protocols/ids.ts';
import type { Model, TurnRequest } from '../../../roles/ports/models/model.ts';
import { replyWith, type Said } from '../../fakes/scripted-model.ts';
import { Reviewer } from '../reconciliation/reviewer.ts';
import { POD_PREFIX } from './nodes.ts';

/** Each change has one line that declares a name with this prefix. */
export const LINE_PREFIX = 'changed';
/** The check of findings rejects the flaw of this name. */
export const FALSE_ALARM = `${LINE_PREFIX}Harmlessly`;
const ANSWER_MS = 1_500;

/** A prompt that the model has answered. */
export interface Answered {
  readonly eventId: EventId;
  readonly general: string;
  /** Name of the requested format, such as `proof`. */
  readonly form: string;
  readonly hasDiff: boolean;
  /** The cluster whose pods it showed. */
  readonly cluster?: string;
}

/** The model of all nodes. It looks at a cluster if it can, finds planted flaws, and remembers what it was shown. */
export class WatchedModel implements Model {
  readonly answered: Answered[] = [];
  readonly #reviewer = new Reviewer(() => '');
  readonly #pause: (ms: number) => Promise<void>;

  constructor(pause: (ms: number) => Promise<void>) {
    this.#pause = pause;
  }

  promptTokens(): number {
    return 200_000;
  }

  async turn<T>(request: TurnRequest<T>) {
    const { messages, tools = [], form, spender } = request;
    await this.#pause(ANSWER_MS);
    if (tools.some(({ name }) => name === 'kube_list') && messages.every(({ role }) => role !== 'tool'))
      return replyWith(request, { text: '', calls: [{ id: 'pods', name: 'kube_list', arguments: '{"kind":"pods"}' }] });
    const prompt = messages.map(({ text }) => text).join('\n');
    if (spender !== undefined && form !== undefined) {
      const hasDiff = prompt.includes(`export const ${LINE_PREFIX}`);
      const cluster = new RegExp(`${POD_PREFIX}(\\w+)`).exec(prompt)?.[1];
      this.answered.push({ eventId: spender.eventId, general: spender.general, form: form.name, hasDiff, cluster });
    }
    return replyWith(request, this.#answer(form?.name, prompt));
  }

  #answer(form: string | undefined, prompt: string): Said {
    if (form === 'proof')
      return { value: { verdict: 'untestable', reason: 'It needs a browser.', test: null, fix: [] } };
    if (form === 'reply') return { value: { reply: 'It adds a constant.', isRemarkWrong: false, lesson: null } };
    if (prompt.includes('You are a product owner'))
      return { value: { needs_clarification: true, questions: ['For whom is it?'], refined_description: '' } };
    const answer = this.#reviewer.answer(prompt);
    if ('verdicts' in answer && Array.isArray(answer.verdicts) && prompt.includes(FALSE_ALARM))
      return { value: { verdicts: answer.verdicts.map((each) => ({ ...each, verdict: 'false-alarm' })) } };
    return { value: { ...answer, labels: prompt.includes('You are triage-general') ? ['bug'] : [] } };
  }
}
