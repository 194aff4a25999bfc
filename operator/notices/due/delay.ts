import { MINUTE_MS } from '#protocols/time.ts';
import { serviceName } from '#roles/policy/failure.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import {
  type EventHistory,
  findLastFailure,
  findLastNode,
  isEnded,
  type Task,
} from '#roles/replica/tables/event-history.ts';

/** How long a question waits before the cause is posted in its thread. A short outage or a restart needs no message. */
const DELAY_NOTICE_MS = { outage: 10_000, other: MINUTE_MS } as const;

/** Returns why the answer to a question is overdue. A general that is at work on it needs no excuse. */
export function findDelay(
  { tasks, distribution }: EventHistory,
  ageMs: number,
  members: readonly Member[],
): string | undefined {
  const open = tasks.filter((task) => !isEnded(task));
  const [service] = open.flatMap((task) => (task.state === 'failed' && findLastFailure(task)?.away) || []);
  if (service !== undefined && ageMs >= DELAY_NOTICE_MS.outage) return `${serviceName(service)} is not available`;
  if (ageMs < DELAY_NOTICE_MS.other) return undefined;
  const live = members.filter(({ live, presence }) => live && !presence.draining);
  if (distribution === undefined) return NO_ORCHESTRATOR;
  return [...distribution.waiting.map(describeAbsence), ...open.flatMap((task) => explainWait(task, live) ?? [])][0];
}

const NO_ORCHESTRATOR = 'no orchestrator is running';

function explainWait(task: Task, live: readonly Member[]): string | undefined {
  const { general, state, plan } = task;
  const isHeld = state === 'accepted' || state === 'running';
  const ranked = plan.candidates.flatMap(({ peer, rank }) => (rank === undefined ? [] : peer));
  const peers = isHeld ? [findLastNode(task)] : ranked;
  const nodes = live.filter(({ peer }) => peers.includes(peer));
  if (nodes.length === 0) return describeAbsence(task);
  if (state === 'running') return undefined;
  if (!isHeld && !live.some(({ presence }) => presence.card.roles.includes('orchestrator'))) return NO_ORCHESTRATOR;
  const pauses = nodes.map(({ presence }) => presence.load.find(({ name }) => name === general)?.rest);
  const pause = pauses.includes(undefined) ? undefined : pauses[0];
  if (pause?.service !== undefined) return `${serviceName(pause.service)} is not available`;
  if (pause !== undefined) return `${formatGeneral(task)} is paused after several failures`;
  if (state === 'failed') return `${formatGeneral(task)} failed, and will try again`;
  return `${formatGeneral(task)} is busy, and starts questions before its other queued work`;
}

function describeAbsence(task: Pick<Task, 'general' | 'cluster'>): string {
  return `no node is available for ${formatGeneral(task)}`;
}

function formatGeneral({ general, cluster }: Pick<Task, 'general' | 'cluster'>): string {
  return cluster === undefined ? general : `${general} in ${cluster}`;
}
