// The steps of docs/tutorials/build-a-mesh.md that are the same on one machine and on a tailnet.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LEASE_MS } from '../../protocols/work/dispatch.ts';
import { missingLines } from '../host/readme-text.ts';
import { blocksOf, fillIn, readPage, type Tutorial } from './manual.ts';
import { connect } from './services.ts';
import type { Shell } from './shell.ts';

const [PEERS, ROUTES, EXPLAIN, FULL, SHARED, STATUS, TASKS, MOVED] = blocksOf(
  readPage('docs/tutorials/build-a-mesh.md'),
  'text',
);
const ANSWER = 'Hello ada. Please read INSTALL.md.';
const TAKEOVER_MS = LEASE_MS + 25_000;

/** The shell in which the reader types for each node. On one machine, they are all the same. */
export type Shells = Readonly<
  Record<'orchestrator-1' | 'orchestrator-2' | 'aggregator' | 'worker-1' | 'worker-2', Shell>
>;

export interface MeshTutorial {
  readonly tutorial: Tutorial;
  readonly shells: Shells;
  readonly servicePort: number;
}

/** Starts the page's service beside the workers. It answers at once, and `signalServices` makes it slow. */
export async function startServices({ tutorial, shells, servicePort }: MeshTutorial): Promise<void> {
  const block = fillIn(tutorial.take('helpdesk.mjs'), { 8000: String(servicePort), '20_000': '0' });
  for (const shell of listWorkerShells(shells)) await shell.type(block);
}

/** Follows the page from the point where four nodes are starting. */
export async function followSteps({ tutorial, shells, servicePort }: MeshTutorial): Promise<void> {
  const { 'orchestrator-1': home, aggregator } = shells;
  const { terminal } = home;
  const client = connect(terminal);
  const countTasks = async (node: string) =>
    (await client.tasks({})).filter(({ nodeName }) => nodeName === node).length;
  const isDone = async (event: string) => (await client.explain(event)).settled?.outcome === 'done';

  /** Repeats a command, as the reader does, until it prints what the page shows. */
  async function awaitOutput(block: string, transcript: string = assert.fail(`the page has no output of ${block}`)) {
    await terminal.until(`the page's output of ${block}`, async () => {
      const printed = await home.type(block);
      assert.deepEqual(missingLines(transcript, printed), [], printed);
      return true;
    });
  }

  // Four nodes find each other, and the route sends an event through all roles.
  await terminal.until('four nodes', async () => (await client.peers()).filter(({ live }) => live).length === 4);
  await awaitOutput(tutorial.take('mindmesh peers'), PEERS);
  await aggregator.type(tutorial.take('discuss()'));
  await terminal.until('the first answer', () => isDone('github:discussion-1'));
  await awaitOutput(tutorial.take('mindmesh routes'), ROUTES);
  await awaitOutput(tutorial.take('explain github:discussion-1'), EXPLAIN);

  await inviteRunningNodes(tutorial.take('org init'), shells);

  // An invited node takes the tasks that a full node cannot accept.
  const [, invite = ''] = /mindmesh join (\S+)/.exec(await home.type(tutorial.take('org invite'))) ?? [];
  const joining = fillIn(tutorial.take('mindmesh join'), { 8000: String(servicePort), INVITE: invite });
  const joined = await shells['worker-2'].type(joining);
  assert.match(joined, /missing a credential for the forge/);
  assert.doesNotMatch(joined, /missing a model/);

  signalServices(shells, 'SIGSTOP');
  await aggregator.type(tutorial.take('discuss 2'));
  await terminal.until('worker-1 to be full', async () => (await countTasks('worker-1')) === 10);
  await awaitOutput(tutorial.take('mindmesh generals'), FULL);
  await shells['worker-2'].type(tutorial.take('start worker-2'));
  await terminal.until('worker-2 to take the rest', async () => (await countTasks('worker-2')) === 6);
  await awaitOutput(tutorial.take('mindmesh peers'), SHARED);

  // The tasks of a killed node finish on the other one.
  const held = (await client.tasks({})).filter(({ nodeName }) => nodeName === 'worker-1');
  await shells['worker-1'].type(tutorial.take('kill -9'));
  signalServices(shells, 'SIGCONT');
  await terminal.until('worker-1 to be missed', async () => (await client.peers()).some(({ live }) => !live));
  await awaitOutput(tutorial.take('mindmesh status'), STATUS);
  await awaitOutput(tutorial.take('mindmesh tasks'), TASKS);
  await terminal.until('all tasks to end', async () => (await client.tasks({})).length === 0, TAKEOVER_MS);

  const survivor = (await client.peers()).find(({ name }) => name === 'worker-2')?.peer;
  assert.equal(held.length, 10);
  for (const task of held)
    assert.partialDeepStrictEqual((await client.explain(task.eventId)).tasks, [
      { state: 'done', doneBy: survivor, result: { answer: { summary: ANSWER } } },
    ]);
  const { eventId } = held.find(({ state }) => state === 'running') ?? assert.fail('no task was running');
  await awaitOutput(fillIn(tutorial.take('mindmesh explain'), { EVENT: eventId }), MOVED);

  // The mesh is healthy once the killed node is forgotten, and the clean-up stops it.
  await home.type(tutorial.take('peers forget'));
  await terminal.until('the warning to end', async () => (await client.status()).concerns.length === 0);
  const cleanUp = tutorial.take('xargs kill');
  for (const shell of new Set(Object.values(shells))) await shell.type(`${cleanUp}\nwait`);
}

/** On separate machines, the reader carries each invite to its node. */
async function inviteRunningNodes(block: string, shells: Shells): Promise<void> {
  const home = shells['orchestrator-1'];
  if (shells.aggregator === home) return void (await home.type(block));
  const joins = /^mindmesh join --data-dir (\S+) "\$\((.+)\)"$/gm;
  await home.type(block.replaceAll(joins, ''));
  for (const [, name, command = ''] of block.matchAll(joins))
    await shells[name as keyof Shells].type(`mindmesh join ${(await home.type(command)).trim()}`);
}

/** A stopped service keeps tasks running for as long as the journey needs, however slow the machine is. */
function signalServices(shells: Shells, signal: NodeJS.Signals): void {
  for (const { terminal } of listWorkerShells(shells))
    process.kill(Number(readFileSync(join(terminal.dir, 'helpdesk.pid'), 'utf8')), signal);
}

function listWorkerShells(shells: Shells): Set<Shell> {
  return new Set([shells['worker-1'], shells['worker-2']]);
}
