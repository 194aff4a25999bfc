import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { blocksOf, readPage, readSection } from '../../journeys/manual.ts';
import { type Sender, startSender } from '../../support/sender.ts';
import { waitFor } from '../../support/wait-for.ts';
import { kubectl } from '../kubectl.ts';

export const ROOT = join(import.meta.dirname, '../../..');
/** As the manual names it. */
export const REPOSITORY = 'registry.example.org/mindmesh';

/** The manual's commands run in a checkout; here they run in a temporary directory, beside that of the organisation. */
export const PRELUDE = `mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }
scripts/bootstrap-org.sh() { ${ROOT}/scripts/bootstrap-org.sh --folder ../acme "$@"; }`;

export const QUICK_START = readSection('docs/kubernetes.md', '## Try it on kind');

/** Returns the block of commands in a page of the manual that contains the text, outside the quick start. */
export function manual(part: string, name = 'kubernetes'): string {
  const block = blocksOf(readPage(`docs/${name}.md`).replace(QUICK_START, ''), 'sh').find((each) =>
    each.includes(part),
  );
  return block ?? assert.fail(`the manual has no command with ${part}`);
}

/** Runs commands in a shell, and returns all that they print. */
export async function shell(commands: string, cwd: string, expectedCode = 0): Promise<string> {
  const child = spawn('bash', ['-ec', `exec 2>&1\n${commands}`], { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  if (code !== expectedCode)
    assert.fail(`${commands} ended with ${code}:\n${output}\n${await kubectl(['get', 'pods', '-A'])}`);
  return output;
}

/** Gives a loaded image another name, as if it had been pulled from there. */
export function tagImage(loaded: string, name: string): void {
  const images = process.env.CLUSTER_LOAD_IMAGE?.replace(/ import.*/, '');
  runProgram('sh', ['-c', `${images} tag docker.io/library/${loaded} ${name}`]);
}

/** Sends SIGKILL to a container's process. @param id as in the status of its Pod */
export function killContainer(id: string): void {
  const tasks = process.env.CLUSTER_LOAD_IMAGE?.replace(/images import.*/, 'tasks');
  runProgram('sh', ['-c', `${tasks} kill --signal SIGKILL ${id.replace('containerd://', '')}`]);
}

export function mindmesh(namespace: string, ...args: string[]): Promise<string> {
  return kubectl(['exec', '-n', namespace, 'service/mindos-orchestrator', '--', 'mindmesh', ...args]);
}

export async function ingestUrl(namespace: string): Promise<string> {
  return `http://${await kubectl(['get', 'service/gitlens-aggregator', '-n', namespace, '-ojsonpath={.spec.clusterIP}'])}:8086`;
}

/** Returns the Pods of nodes, as name → uid. */
export async function nodePods(): Promise<Record<string, string>> {
  const lines = '-ojsonpath={range .items[*]}{.metadata.name} {.metadata.uid},{end}';
  const pods = await kubectl(['get', 'pods', '-A', '-lapp.kubernetes.io/part-of=mindmesh', lines]);
  return Object.fromEntries(
    pods
      .split(',')
      .slice(0, -1)
      .map((line) => line.split(' ')),
  );
}

/** Waits until all Pods of nodes have this image. */
export async function awaitImage(image: string): Promise<void> {
  const list = ['get', 'pods', '-A', '-lapp.kubernetes.io/part-of=mindmesh', '-ojsonpath={..containers[*].image}'];
  const haveIt = async () => (await kubectl(list)).split(' ').every((each) => each === image);
  await waitFor(`Pods of ${image}`, haveIt, 180_000);
}

/** Sends webhooks before, during and after each change, and asserts that all that got 202 are done. */
export async function whileWebhooksArrive(
  namespace: string,
  secret: string,
  ...changes: (() => Promise<unknown>)[]
): Promise<void> {
  // The general purpose answers what no route knows.
  const webhooks = [{ event: 'inventory', payload: { action: 'counted', sender: { login: 'ada', type: 'User' } } }];
  const sender = startSender({ url: await ingestUrl(namespace), secret, webhooks, pauseMs: 500 });
  try {
    await flowing(sender);
    for (const change of changes) {
      await change();
      await flowing(sender);
    }
  } finally {
    await sender.stop();
  }
  const areDone = async () => {
    const events: EventLine[] = JSON.parse(await mindmesh(namespace, 'events', '--limit=1000', '--output=json'));
    const states = new Map(events.map(({ eventId, state, incomplete }) => [String(eventId), incomplete ?? state]));
    const open = sender.acknowledged
      .map((id) => `${id} ${states.get(`github:${id}`)}`)
      .filter((line) => !line.endsWith(' done'));
    assert.deepEqual(open, []);
    return true;
  };
  await waitFor('all that got 202 to be done', areDone, 180_000);
}

async function flowing({ acknowledged }: Sender): Promise<void> {
  const before = acknowledged.length;
  await waitFor('webhooks to get 202', () => acknowledged.length > before + 3, 180_000);
}
