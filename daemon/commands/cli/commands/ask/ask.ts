import { buildAnswersView } from '#protocols/api/answers.ts';
import type { AskResult } from '#protocols/api/ask.ts';
import { type Args, getList } from '../../args.ts';
import { createChangeWaiter } from '../../client/change-waiter.ts';
import type { OperatorClient } from '../../client/client.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createStepProgress } from '../../progress.ts';
import type { Terminal } from '../../terminal.ts';
import { parseWait, pickArgs, resolveActor } from '../requests.ts';
import { answersRendering } from './answers-view.ts';

const POLL_MS = 2_000;

export const run: CommandHandler = async (args, terminal) => {
  const waitMs = await parseWait(args, '10m');
  const client = await createClient(args, terminal);
  const asked = await client.ask({
    question: getList(args, 'question').join(' '),
    clusters: getList(args, 'cluster'),
    ...pickArgs(args, 'general', 'partner'),
    ...resolveActor(args, terminal),
  });
  return printAnswers(asked, { client, waitMs }, args, terminal);
};

/** Prints the answers when all have arrived, on timeout, or on Ctrl-C. Returns the exit code. */
export async function printAnswers(
  asked: AskResult,
  { client, waitMs }: { readonly client: OperatorClient; readonly waitMs: number },
  args: Args,
  terminal: Terminal,
): Promise<number> {
  const load = async () => buildAnswersView(await client.explain(asked.eventId), asked);
  const end = performance.now() + waitMs;
  const ended = new AbortController();
  const progress = createStepProgress(terminal);
  // With the id, the answers can be found even if this command fails.
  progress.step(`Asked ${asked.asked.join(', ')} (${asked.eventId})`);
  let view = await load();
  try {
    const wait = createChangeWaiter(client, AbortSignal.any([ended.signal, terminal.interrupted()]));
    const getRemaining = () => end - performance.now();
    while (view.state === 'open' && getRemaining() > 0 && (await wait(Math.min(POLL_MS, getRemaining()))))
      view = await load();
  } finally {
    ended.abort();
    progress.end();
  }
  await print(view, answersRendering, args, terminal);
  return view.state === 'complete' ? EXIT.ok : REVIEW_EXIT.incomplete;
}
