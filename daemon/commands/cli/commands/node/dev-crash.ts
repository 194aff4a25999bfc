import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';
import { MeshError } from '#protocols/errors.ts';
import { type CrashLine, CrashLineSchema, readDevPointer } from '../../client/dev-pointer.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Asks the running demo to crash a node, and prints its progress. */
export const run: CommandHandler = async (_args, terminal) => {
  const socket = (await readDevPointer(terminal.env))?.crashSocket;
  if (socket === undefined) {
    const fix = 'Start `mindmesh dev` in another terminal, without --orgs 2, and wait until its nodes are up.';
    throw new MeshError('usage', { problem: 'no demo with one organisation is running' }, { fix });
  }
  for await (const { text, hasSurvived } of readProgress(socket)) {
    if (hasSurvived === false) terminal.stderr.write(`error: ${text}\n`);
    else terminal.stdout.write(`${text}\n`);
    if (hasSurvived !== undefined) return hasSurvived ? EXIT.ok : EXIT.failed;
  }
  throw demoStoppedError(socket);
};

async function* readProgress(socket: string): AsyncGenerator<CrashLine> {
  try {
    for await (const line of createInterface({ input: createConnection(socket) }))
      yield CrashLineSchema.parse(JSON.parse(line));
  } catch (error) {
    throw demoStoppedError(socket, error);
  }
}

function demoStoppedError(socket: string, cause?: unknown): MeshError {
  return new MeshError('daemon-down', { socket }, { cause, fix: 'The demo has stopped. Start `mindmesh dev` again.' });
}
