import type { IncidentView } from '#protocols/api/incidents.ts';
import type { LentText } from '#protocols/api/lent.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { OperatorClient } from '../../../client/client.ts';

/** The view, with its incident, or the reason why another org's texts are withheld. */
export interface ExplainViewWithText extends ExplainView {
  readonly incident?: IncidentView;
  readonly withheld?: string;
  /** Everything that the other org sent. */
  readonly sent?: LentText['data'];
}

/**
 * Returns a function that explains an event. If another org sent it, the texts are fetched separately, because not
 * everybody may read them. Each such request is audited, so `--watch` repeats it only after a new answer.
 */
export function createExplainer(): (client: OperatorClient, id: string) => Promise<ExplainViewWithText> {
  let cached: { readonly answers: number; readonly text: LentText | string } | undefined;
  let fullId: string | undefined;
  return async (client, id) => {
    // A suffix costs the node a scan of all events, so `--watch` resolves it once.
    const view = await client.explain(fullId?.endsWith(id) ? fullId : id);
    fullId = view.eventId;
    if (view.incidentId !== undefined) return { ...view, incident: await client.incident({ id: view.eventId }) };
    if (view.askedBy === undefined) return view;
    const answers = view.tasks.filter(({ result }) => result !== undefined).length;
    if (cached?.answers !== answers)
      cached = { answers, text: await client.readPartnerText(view.eventId).catch(errorMessage) };
    return typeof cached.text === 'string' ? { ...view, withheld: cached.text } : withText(view, cached.text);
  };
}

function withText(view: ExplainView, { title, data, answers }: LentText): ExplainViewWithText {
  const tasks = view.tasks.map((task) => {
    const answer = answers.find(({ slot }) => slot === task.slot)?.answer;
    return answer === undefined || task.result === undefined ? task : { ...task, result: { ...task.result, answer } };
  });
  return { ...view, title, sent: data, tasks };
}
