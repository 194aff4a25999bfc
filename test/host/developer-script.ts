import assert from 'node:assert/strict';
import type { Model, TurnRequest } from '../../roles/ports/models/model.ts';
import { OWNER, recordsOn } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import type { Said } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import { begun, type DeveloperWorld, doneIn, finished, offered, PLAN } from './developer-world.ts';

export const planning = (fields: object = {}): Said => ({ value: { ...PLAN, ...fields } });
export const changing = (fields: object = {}): Said => ({
  value: { files: [], tests: [], remove: [], commitMessage: 'Add the mean', notes: '', confidence: 0.9, ...fields },
});
export const whole = (path: string, code: string) => ({ path, code, edits: [] });

/** Returns the newest message of the developer to its model: the first prompt, or what followed the last answer. */
export const promptOf = (request: TurnRequest | undefined) =>
  request?.messages.findLast(({ role }) => role === 'user')?.text ?? '';

/** For a repository in Go, whose first test run compiles the standard library. */
export const GO_DEADLINE_MS = 110_000;

/** Lets a model develop the approved issue, and returns the result and the records. */
export async function developWith(model: Model, { event, boot }: DeveloperWorld, deadlineMs?: number) {
  const disk = new MemoryDisk();
  const node = await boot(disk, 'work', undefined, model);
  await begun(event, node);
  await node.general.start();
  await node.general.offer(OWNER, offered(event));
  const done = await finished(node, undefined, deadlineMs);
  assert.equal(done.type, 'done');
  return { result: done.result, records: await recordsOn(disk) };
}

/**
 * Kills the node after a record of the development, and lets another process finish in another folder.
 * @returns false if the development ended before that record
 */
export async function developWithKill(model: Model, record: number, { event, boot }: DeveloperWorld): Promise<boolean> {
  const first = new MemoryDisk();
  await begun(event, await boot(first, 'first'));
  const dying = await boot(first, 'first', { when: 'after', record }, model);
  await dying.general.start();
  void dying.general.offer(OWNER, offered(event));
  await waitFor('it dies or is done', async () => !dying.isAlive() || (await doneIn(first)), 60_000);
  const hasDied = !dying.isAlive();
  const disk = dying.kill();
  const next = await boot(disk, 'second', undefined, model);
  await next.general.start();
  await next.general.load();
  if ((await doneIn(disk)) === undefined) await next.general.offer(OWNER, offered(event));
  await finished(next);
  return hasDied;
}
