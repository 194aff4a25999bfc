import type { LentText } from '../../../protocols/api/lent.ts';
import type { ExplainView } from '../../../protocols/api/operator.ts';
import { messageOf } from '../../../protocols/errors.ts';
import type { OperatorClient } from '../client/client.ts';

/** The view, and why texts of another org are missing in it. */
export interface ExplainedView extends ExplainView {
  readonly withheld?: string;
}

/**
 * Returns a function that explains an event. If another org sent it, the texts are asked for separately, because not
 * everybody may read them. Each such request is recorded, so `--watch` repeats it only after a new answer.
 */
export function explaining(): (client: OperatorClient, id: string) => Promise<ExplainedView> {
  let known: { readonly answers: number; readonly text: LentText | string } | undefined;
  return async (client, id) => {
    const view = await client.explain(id);
    if (view.askedBy === undefined) return view;
    const answers = view.tasks.filter(({ result }) => result !== undefined).length;
    if (known?.answers !== answers)
      known = { answers, text: await client.readPartnerText(view.eventId).catch(messageOf) };
    return typeof known.text === 'string' ? { ...view, withheld: known.text } : withText(view, known.text);
  };
}

function withText(view: ExplainView, { title, answers }: LentText): ExplainView {
  const tasks = view.tasks.map((task) => {
    const answer = answers.find(({ slot }) => slot === task.slot)?.answer;
    return answer === undefined || task.result === undefined ? task : { ...task, result: { ...task.result, answer } };
  });
  return { ...view, title, tasks };
}
