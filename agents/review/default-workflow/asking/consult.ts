import { sumBy } from '#lib/sum.ts';
import { timestamp } from '#protocols/time.ts';
import type { Wait } from '#roles/general/workflow/waits.ts';
import type { ToolCall } from '#roles/ports/models/model.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadAskedRecords } from '#roles/replica/queries/questions.ts';
import { isEnded } from '#roles/replica/tables/event-history.ts';
import { countEventRecords } from '#roles/replica/tables/record-positions.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import type { AskOutcome, ToolContext } from '../../../context/task/tool-context.ts';
import type { Transcript } from '../../../runtime/loop/transcript.ts';
import { parseAskCall, toAskKey } from '../../../runtime/tools/ask-general.ts';
import { countChargedTokens, formatReply, type Reply } from './answers.ts';
import { type Asking, planRound } from './plan-round.ts';
import type { Round } from './round.ts';

export interface Consultation {
  readonly answers: NonNullable<ToolContext['answers']>;
  /** Tokens that the answers used. */
  readonly tokens: number;
}

/** All answers of a turn together, which leaves room for the results of other tools. */
const MAX_ANSWERS_CHARS = 40_000;
export const MAX_ANSWER_CHARS = 12_000;
const MIN_ANSWER_CHARS = 300;
/** Share of the remaining context window for answers. The rest is for fences and multi-byte characters. */
const ROOM_SHARE = 0.6;

/**
 * Takes the `ask_general` calls of a turn one step further (W11): plans them, which the caller must checkpoint, then
 * sends them and waits, then returns the answers. Undefined if the turn has no such call.
 */
export async function consult(
  calls: readonly ToolCall[],
  transcript: Transcript & { readonly round?: Round },
  step: StepContext,
): Promise<{ readonly round: Round } | Wait | Consultation | undefined> {
  const { assignment: task } = step.task;
  const { roster } = step.parts;
  const parsed = step.allowed.includes('ask_general') ? calls.map(parseAskCall) : [];
  const keys = parsed.map((args) => args && toAskKey(args));
  const distinct = parsed.flatMap((args, index) =>
    args !== undefined && keys.indexOf(keys[index]) === index ? [[index, args] as const] : [],
  );
  if (distinct.length === 0 || task === undefined || roster === undefined) return undefined;
  const { round } = transcript;
  if (round === undefined)
    return { round: await planRound({ task, roster, calls: new Map(distinct) }, transcript, step) };
  await send(round, task, step);
  const replies = await collect(round, step);
  if ('wait' in replies) return replies;
  const room = Math.min(MAX_ANSWERS_CHARS, ROOM_SHARE * (transcript.room ?? Number.POSITIVE_INFINITY));
  const maxChars = Math.max(MIN_ANSWER_CHARS, Math.min(MAX_ANSWER_CHARS, Math.floor(room / replies.length)));
  const toOutcome = ({ children, problems }: Round['calls'][number]): AskOutcome => {
    if (children.length === 0) return { refusal: `${problems.join('; ')}.` };
    const own = replies.filter(({ child }) => children.includes(child));
    const texts = own.map((reply) => formatReply(reply, maxChars, step.toolContext.redact));
    const isComplete = problems.length === 0 && own.every(({ task }) => task?.done && !task.done.result.incomplete);
    const text = [...texts, ...problems.map((problem) => `${problem}.`)].join('\n\n');
    return { text, isUnreadable: !isComplete };
  };
  return {
    answers: new Map(round.calls.map((call) => [keys[call.index] ?? '', toOutcome(call)])),
    tokens: sumBy(replies, countChargedTokens),
  };
}

/** Records the questions that no execution has recorded, as far as this node knows. */
async function send({ calls, deadline }: Round, task: Asking['task'], { parts }: StepContext): Promise<void> {
  const { eventId, slot } = task;
  const sent = new Set((await loadAskedRecords(task, parts)).map(({ child }) => child));
  const head = { at: timestamp(parts.runtime), type: 'asked', eventId, slot, deadline } as const;
  const records = calls.flatMap(({ question, children }) =>
    children
      .filter(({ id }) => !sent.has(id))
      .map(({ id, partner: _, ...child }) => ({ ...head, child: id, question, from: parts.self.cluster, ...child })),
  );
  await Promise.all(records.map((record) => parts.journal.append(record)));
}

/** Returns the outcome of each question when all have ended or the deadline has passed. */
async function collect({ calls, deadline }: Round, { parts }: StepContext): Promise<readonly Reply[] | Wait> {
  const children = calls.flatMap((call) => call.children);
  const replies = await Promise.all(
    children.map(async (child) => {
      // Counted first, so that a record which arrives during the read ends the wait.
      const records = countEventRecords(child.id, parts.tables);
      const { tasks } = await loadEventHistory(child.id, parts);
      return { child, records, task: tasks.find(({ done }) => done !== undefined) ?? tasks[0] };
    }),
  );
  const open = replies.filter(({ task }) => task === undefined || !isEnded(task));
  if (open.length === 0 || parts.runtime.wall() >= deadline) return replies;
  const awaited = { events: open.map(({ child, records }) => ({ id: child.id, records })), until: deadline };
  return { wait: 'children', awaited };
}
