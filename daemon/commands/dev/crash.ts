import { plural } from '#lib/plural.ts';
import type { ExplainView, TaskView } from '#protocols/api/operator.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { LEASE_MS } from '#protocols/work/dispatch.ts';
import { COPY_DELAY_MS, copySamplePull, SAMPLE_PULL } from '../../adapters/forges/sample/sample-change.ts';
import type { DevMesh } from './mesh.ts';
import { followEvent, sendSample } from './sample.ts';

/** For each wait. Generous, because a model may be slow; fixed rules need a few seconds. */
const TIMEOUT_MS = 120_000;

interface Holder {
  readonly name: string;
  readonly slots: readonly string[];
}

/**
 * Opens a pull request, kills the node that holds most of its tasks, restarts that node, and follows the tasks to their
 * end. Resolves with the conclusion.
 * @throws Error unless the tasks finished after the kill
 */
export async function crashNode(mesh: DevMesh, print: (text: string) => void, signal: AbortSignal): Promise<string> {
  const ended = mesh.nodes.find(({ name }) => mesh.child(name) === undefined);
  if (ended !== undefined) throw new Error(`the node ${ended.name} is not running. Restart the demo.`);
  const pull = copySamplePull((await findLastNumber(mesh)) + 1);
  const subject = `${pull.repository}#${pull.number}`;
  const startedAt = Date.now();
  const log = (text: string, at = Date.now()) =>
    print(`${((at - startedAt) / 1_000).toFixed(1).padStart(5)}s  ${text}`);
  const follow = (until: (view: ExplainView) => boolean) =>
    followEvent(mesh, eventId, { timeoutMs: TIMEOUT_MS, until, signal });

  print(`The demo delays a diff by ${COPY_DELAY_MS / 1_000} s, so that it can kill a node during the review.`);
  const eventId = await sendSample(mesh, pull);
  log(`opened the pull request ${subject}`);
  const assigned = await follow(({ tasks }) => tasks.length > 0 && tasks.every(({ acceptedBy }) => acceptedBy));
  const holder = findBusiestNode(mesh, assigned?.tasks ?? []);
  if (holder === undefined) throw new Error(`no node held a task of ${subject}, so none was killed. Check the routes.`);

  const { name, slots } = holder;
  const pid = mesh.pids[name];
  log(`${name} holds ${plural(slots.length, 'task')}`);
  await mesh.kill(name);
  const killedAt = Date.now();
  log(`killed ${name} with SIGKILL (pid ${pid})`);
  signal.throwIfAborted();
  log(`restarted ${name}, as systemd or Kubernetes would (pid ${mesh.start(name).pid})`);

  const pending = new Set(slots);
  const view = await follow(({ tasks }) => {
    for (const { slot, doneAt = 0, doneBy } of tasks.toSorted((a, b) => (a.doneAt ?? 0) - (b.doneAt ?? 0))) {
      if (doneAt > killedAt && pending.delete(slot)) log(`${slot} is done on ${findName(mesh, doneBy)}`, doneAt);
    }
    return false;
  });
  if (view?.settled?.outcome !== 'done')
    throw new Error(`the review of ${subject} has not finished. \`mindmesh explain ${eventId}\` shows why.`);
  const survivors = slots.length - pending.size;
  if (survivors === 0) throw new Error(`${name} finished its tasks just before the kill. Run the command again.`);
  return [
    `${plural(survivors, 'task')} survived the kill, and all ${view.tasks.length} are done.`,
    `If a node stays down, its tasks move after ${LEASE_MS / 1_000} s to a node that can do them.`,
  ].join('\n');
}

/** With `--data-dir`, earlier runs have opened pull requests too. */
async function findLastNumber(mesh: DevMesh): Promise<number> {
  const events = await mesh.client('orchestrator').events({ repository: SAMPLE_PULL.repository });
  return Math.max(SAMPLE_PULL.number, ...events.map(({ subject }) => parseIssueSubject(subject)?.number ?? 0));
}

function findBusiestNode({ nodes }: DevMesh, tasks: readonly TaskView[]): Holder | undefined {
  const held = tasks.filter(({ state }) => state === 'accepted' || state === 'running');
  return nodes
    .map(({ name, peer }) => ({ name, slots: held.filter((task) => task.acceptedBy === peer).map(({ slot }) => slot) }))
    .filter(({ slots }) => slots.length > 0)
    .toSorted((a, b) => b.slots.length - a.slots.length)[0];
}

function findName({ nodes }: DevMesh, peer: string | undefined): string | undefined {
  return nodes.find((node) => node.peer === peer)?.name;
}
