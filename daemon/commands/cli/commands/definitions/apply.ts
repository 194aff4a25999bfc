import { resolve } from 'node:path';
import { sleep } from '#lib/sleep.ts';
import type { ApplyRequest, DefinitionsView } from '#protocols/api/definitions.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { formatSet } from '#protocols/display/set-text.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { SYSTEM_TIMERS } from '../../../../adapters/network/timers.ts';
import { readDefinitions } from '../../../../node/config/definition-files.ts';
import { getString, isOn } from '../../args.ts';
import type { OperatorClient } from '../../client/client.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { parseFormat, print } from '../../format.ts';
import { createStepProgress } from '../../progress.ts';
import type { Terminal } from '../../terminal.ts';
import { parseWait, resolveActor } from '../requests.ts';
import { type ApplyReport, renderChanges, resultRendering } from './apply-view.ts';

const POLL_MS = 250;

export const run: CommandHandler = async (args, terminal) => {
  const isForPeople = ['table', 'wide'].includes(parseFormat(args));
  const waitMs = await parseWait(args, '30s');
  const { files } = readDefinitions(resolve(terminal.cwd, getString(args, 'dir') ?? ''));
  const request = {
    files: [...files],
    removeReviews: isOn(args, 'remove-reviews'),
    replaceAll: isOn(args, 'replace-all'),
  };
  const client = await createClient(args, terminal);
  const signal = terminal.interrupted();
  const planning = client.planDefinitions(request);
  const planned = await Promise.race([planning, whenAborted(signal)]);
  if (planned === undefined || signal.aborted) {
    terminal.stderr.write('Interrupted. Nothing was applied.\n');
    return REVIEW_EXIT.interrupted;
  }
  if (isForPeople) await print(planned, { names: () => [], table: renderChanges }, args, terminal);
  const { current, ...plan } = planned;
  const report = (result: Pick<ApplyReport, 'outcome' | 'set'> & Partial<ApplyReport>) =>
    print({ ...plan, ...result }, resultRendering, args, terminal);

  if (plan.errors.length > 0 || isOn(args, 'dry-run')) {
    await report({ outcome: plan.errors.length > 0 ? 'refused' : 'dry-run', set: current });
    return plan.errors.length > 0 ? EXIT.failed : EXIT.ok;
  }
  // Ctrl-C does not cancel this request, so that the command can tell whether the set was written.
  const confirmed = { ...request, replaces: current?.id ?? null, ...resolveActor(args, terminal) };
  const { set, isNew } = await write(client, confirmed, terminal);
  const { nodes, isComplete } = await awaitRollout(set, { client, waitMs, signal }, terminal);
  await report({ outcome: isNew ? 'applied' : 'unchanged', set, nodes, isComplete });
  if (isComplete) return EXIT.ok;
  return signal.aborted ? REVIEW_EXIT.interrupted : REVIEW_EXIT.incomplete;
};

async function write(client: OperatorClient, request: ApplyRequest, { stderr }: Terminal) {
  try {
    return await client.applyDefinitions(request);
  } catch (error) {
    if (hasCode(error, 'daemon-refused') || hasCode(error, 'token-refused')) throw error;
    stderr.write('The set may have been applied. Run the command again: the same files make no second version.\n');
    throw error;
  }
}

/** Returns when no node is pending, on timeout, or on Ctrl-C. @throws MeshError `apply-conflict` */
async function awaitRollout(
  set: SetStamp,
  {
    client,
    waitMs,
    signal,
  }: { readonly client: OperatorClient; readonly waitMs: number; readonly signal: AbortSignal },
  terminal: Terminal,
): Promise<DefinitionsView> {
  const end = performance.now() + waitMs;
  const progress = createStepProgress(terminal);
  let awaited: string | undefined;
  try {
    for (;;) {
      const view = await client.definitions().catch((error: unknown) => {
        progress.step(`Version ${set.version} is applied, but the state of the nodes is unknown.`);
        throw error;
      });
      if (view.current?.id !== set.id) throw createReplacedError(set, view.current);
      const pending = view.nodes.filter(({ state }) => state === 'pending').map(({ name }) => name);
      if (pending.length === 0 || signal.aborted || performance.now() >= end) return view;
      if (pending.join() !== awaited)
        progress.step(`Version ${set.version} is applied. Waiting for ${pending.join(', ')}`);
      awaited = pending.join();
      await sleep(SYSTEM_TIMERS, POLL_MS, signal);
    }
  } finally {
    progress.end();
  }
}

function createReplacedError({ version }: SetStamp, current: SetStamp | undefined): MeshError {
  const fix = `Version ${version} was applied, but is no longer current. \`mindmesh audit\` lists the changes.`;
  return new MeshError('apply-conflict', { current: current ? formatSet(current) : 'none' }, { fix });
}

function whenAborted(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined), { once: true }));
}
