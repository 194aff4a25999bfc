import { isDeepStrictEqual } from 'node:util';
import { buildEventId, type EventId, type LogId } from '../../../protocols/ids.ts';
import { PROJECTION_TABLES, type TableName } from '../../../protocols/tables/tables.ts';
import { findMissingEvents, isDue } from '../../../roles/aggregator/github/sweep.ts';
import type { Replica } from '../../../roles/replica/replica.ts';
import { isEnded } from '../../../roles/replica/tables/event-history.ts';
import type { Observer } from './observer.ts';
import { orderViolations } from './order.ts';
import { reviewViolations } from './pulls.ts';
import { endOf, type Schedule } from './schedule.ts';
import { SWEEP } from './sim-node.ts';
import { wallAt } from './sim-runtime.ts';
import { stallViolations } from './stall-checks.ts';
import { earlyViolations, idleViolations } from './timing.ts';
import type { Host, World } from './world.ts';

export const COUNTS = [
  /** An acknowledged event or an accepted task is on no disk. */
  'ackedLost',
  /** A task has two comments, or a head has two reviews by one general. */
  'duplicatedEffects',
  /** Nodes differ, work stays open, or tables do not match their logs. */
  'notConverged',
  /** Tasks of one subject started out of order. */
  'orderViolations',
  /** A push overwrote an unseen commit. */
  'lockViolations',
  /** A task is neither answered, nor listed as waiting, nor a dead letter with its true cause. */
  'unaccounted',
  /** A call came before its backoff or a Retry-After had passed. */
  'startedEarly',
  /** A healthy idle node was passed over. */
  'leftIdle',
] as const;
export type Count = (typeof COUNTS)[number];

/** Something that must never happen, with the event that it concerns, if any. */
export interface Violation {
  readonly count: Count;
  readonly what: string;
  readonly eventId?: EventId | undefined;
}

/** Tables about the node itself, which differ between nodes. */
const OWN_TABLES: readonly TableName[] = ['inbox', 'ended'];
/** A node that cannot read a record counts it differently in these tables. */
const OF_VERSIONS: readonly TableName[] = ['counters', 'unreadable'];
const SHARED_TABLES = PROJECTION_TABLES.filter((table) => !OWN_TABLES.includes(table));

/** Whether all nodes are ready and have the same logs, and nothing is open or in progress. */
export function isConverged(schedule: Schedule, world: World, observer: Observer): boolean {
  const { mode } = schedule;
  const hosts = [...world.hosts.values()];
  if (!hosts.every((host) => isReady(host) && host.disk.isProjected)) return false;
  if (hosts.some(({ node, disk }) => node === undefined || disk.size('open') > 0 || disk.size('inbox') > 0))
    return false;
  if (world.github.comments.size > observer.done.size) return false;
  if (mode === 'swept' && [...observer.sent, ...observer.acked.keys()].some((id) => !isKnownAt(hosts[0], id, observer)))
    return false;
  return hosts.every((host) => hasSameLogs(host, hosts[0], onlyAtLiar(schedule, observer)));
}

interface Running {
  readonly node: { readonly replica: Replica } | undefined;
}

type LogTest = (log: LogId) => boolean;

/** A liar may name the floor of a log that nobody else has any more. Not every node gets to believe that. */
function onlyAtLiar({ faults }: Schedule, observer: Observer): LogTest {
  const areFloorsFalse = faults.some((fault) => fault.type === 'lie' && fault.about === 'floors');
  return (log) => areFloorsFalse && observer.isLost(log);
}

/**
 * Nodes forget ended logs at different times; what they know of those is their length (L5).
 * @param isOnlyAtLiar such a log may be empty on one node and unknown to the other
 */
export function hasSameLogs(a: Running, b: Running | undefined, isOnlyAtLiar: LogTest = () => false): boolean {
  const [ours, theirs] = [a.node?.replica, b?.node?.replica];
  if (ours === undefined || theirs === undefined) return ours === theirs;
  return hasLogsOf(ours, theirs, isOnlyAtLiar) && hasLogsOf(theirs, ours, isOnlyAtLiar);
}

function hasLogsOf(one: Replica, other: Replica, isOnlyAtLiar: LogTest): boolean {
  const ends = new Map(one.have().map(([origin, epoch, length, hash]) => [`${origin} ${epoch}`, `${length} ${hash}`]));
  return other.have().every(([origin, epoch, length, hash]) => {
    const end = ends.get(`${origin} ${epoch}`);
    if (end !== undefined) return end === `${length} ${hash}`;
    const log = { origin, epoch };
    const known = one.pastLengthOf(log);
    return known === length || (known === 0 && other.floorOf(log)?.length === length && isOnlyAtLiar(log));
  });
}

/**
 * Whether a sweeper still waits before another request: the more often an event was sent in vain, even by hand, the
 * longer (I3).
 */
export function isSweptLater({ mode }: Schedule, { clock, github, hosts }: World): boolean {
  if (mode !== 'swept') return false;
  const [host] = hosts.values();
  const isKnown = (guid: string) => host?.disk.get('ids', buildEventId('github', guid)) !== undefined;
  const now = wallAt(clock.now);
  const limits = { now, horizonMs: SWEEP.horizonMs };
  return findMissingEvents(github.deliveries, isKnown, limits).some((each) => !isDue(each, now));
}

/** Returns the violations in a world that had time to settle. */
export function violationsOf(schedule: Schedule, world: World, observer: Observer): Violation[] {
  return [
    ...lost(schedule, world, observer),
    ...outside(world, observer),
    ...open(world, observer),
    ...undone(observer),
    ...different(schedule, world, observer),
    ...tablesAstray(world),
    ...world.github.branches.overwrites.map(({ branch, lost, key }) => ({
      count: 'lockViolations' as const,
      what: `${key} pushed to ${branch} over ${lost.sha} of ${lost.key ?? 'a person'}, which it had not seen`,
    })),
    ...reviewViolations(schedule, observer, (position) =>
      world.running().some(({ replica }) => position.seq < replica.lengthOf(position)),
    ),
    ...believed(schedule, world),
    ...stallViolations(schedule, world, observer),
    ...orderViolations(observer).map((each) => ({ count: 'orderViolations' as const, ...each })),
    ...observer.unaccounted.map((each) => ({ count: 'unaccounted' as const, ...each })),
    ...earlyViolations(schedule, world, observer),
    ...idleViolations(schedule, world, observer),
  ];
}

/** Returns, for each settled event, the milliseconds from the end of the last fault during its life to its settling. */
export function recoveryTimes({ faults }: Schedule, observer: Observer): number[] {
  return [...observer.acked].flatMap(([id, ackedAt]) => {
    const settledAt = observer.settledAt.get(id);
    if (settledAt === undefined) return [];
    const ends = faults.filter(({ at }) => at <= settledAt).map((fault) => Math.min(endOf(fault), settledAt));
    return [settledAt - Math.max(Math.min(ackedAt, settledAt), ...ends)];
  });
}

/** Every acknowledged event must exist somewhere, and so must every task that a node promised to do. */
function lost({ mode }: Schedule, world: World, observer: Observer): Violation[] {
  const hosts = [...world.hosts.values()];
  // If its disk is gone, an event is requested again, and answered with the id of the event that has the same body (I2,
  // I3). Copies only cover the event itself.
  const isHere = (id: EventId) =>
    hosts.some((host) => (mode === 'swept' ? isKnownAt(host, id, observer) : host.disk.get('ids', id) !== undefined));
  const lostEvents = [...observer.acked.keys()].filter((id) => !isHere(id) && !observer.outcomes.has(id));
  const neverCame = mode === 'swept' ? [...observer.sent].filter((id) => !isHere(id)) : [];
  return [
    ...lostEvents.map((eventId) => ({
      count: 'ackedLost' as const,
      what: 'answered with 2xx, and on no disk',
      eventId,
    })),
    ...observer.unsynced.map(({ node, eventId }) => {
      const what = `${node} answered with 2xx before it was synced`;
      return { count: 'ackedLost' as const, what, eventId };
    }),
    ...neverCame.map((eventId) => ({ count: 'notConverged' as const, what: 'sent, and never taken in', eventId })),
    ...observer.brokenPromises.map(({ node, offer: { eventId, slot } }) => {
      const what = `${node} said that it does ${slot}, and no record said so`;
      return { count: 'ackedLost' as const, what, eventId };
    }),
  ];
}

/**
 * Whether the event exists, or its body under the id of another delivery: a redelivery is answered with that id (I2).
 */
function isKnownAt(host: Host | undefined, id: EventId, observer: Observer): boolean {
  const has = (each: EventId) => host?.disk.get('ids', each) !== undefined;
  return has(id) || observer.twinsOf(id).some(has);
}

/** Every successful task with something to say must have exactly one comment outside, and there must be no others. */
function outside(world: World, observer: Observer): Violation[] {
  const byKey = Map.groupBy(world.github.comments.values(), ({ key }) => key);
  const doubled = [...observer.done].flatMap(([key, { eventId, slot, isToldOf }]) => {
    const found = byKey.get(key)?.length ?? 0;
    if (found === 1 || (found === 0 && !isToldOf)) return [];
    const count = found > 1 ? ('duplicatedEffects' as const) : ('notConverged' as const);
    return [{ count, what: `${found} comments for ${slot}`, eventId }];
  });
  // A partition may make two events of one body, each with its comment. When it heals, one may end before its task does.
  const isOfStoppedTwin = (key: string) => {
    const task = observer.intended.get(key);
    if (task === undefined || byKey.get(key)?.length !== 1) return false;
    return observer.isDecidedApart(task.eventId) && observer.isDoneForTwin(task.eventId, task.slot);
  };
  const strange = [...byKey.keys()].filter((key) => !observer.done.has(key) && !isOfStoppedTwin(key));
  return [
    ...doubled,
    ...strange.map((key) => ({ count: 'duplicatedEffects' as const, what: `a comment ${key} of no task` })),
  ];
}

/** Every event in a log must reach its end. */
function open(world: World, observer: Observer): Violation[] {
  const violations = new Map<string, Violation>();
  for (const { card, disk, node } of world.hosts.values()) {
    if (node === undefined) violations.set(card.name, { count: 'notConverged', what: `${card.name} does not run` });
    for (const [id] of disk.rows('open')) {
      const eventId = [...observer.acked.keys()].find((each) => each === id);
      violations.set(id, { count: 'notConverged', what: `${id} is open at ${card.name}`, eventId });
    }
    for (const [key] of disk.rows('inbox')) {
      violations.set(key, { count: 'notConverged', what: `${key} is in the inbox of ${card.name}` });
    }
  }
  for (const [id, outcome] of observer.outcomes) {
    if (outcome !== 'done' && !observer.deadLetters.has(id))
      violations.set(id, { count: 'notConverged', what: `${id} ended ${outcome}`, eventId: id });
  }
  return [...violations.values()];
}

/** An event may only end once every task of it has, or the same task of another event about the same act. */
function undone(observer: Observer): Violation[] {
  const ended = [...observer.outcomes.keys()].filter((eventId) => !observer.complete.has(eventId));
  return ended.flatMap((eventId) =>
    observer.storyOf(eventId).tasks.flatMap((task) => {
      if (isEnded(task) || observer.isDoneForTwin(eventId, task.slot)) return [];
      return [{ count: 'ackedLost' as const, what: `settled, and nobody did ${task.slot}`, eventId }];
    }),
  );
}

/** A member that lies must neither keep a node from becoming ready nor fill its memory with logs. */
function believed({ faults }: Schedule, world: World): Violation[] {
  if (!faults.some(({ type }) => type === 'lie')) return [];
  const hosts = [...world.hosts.values()];
  const boots = hosts.reduce((sum, host) => sum + host.boots, 0);
  return hosts.flatMap((host) => {
    const { card, node } = host;
    const logs = node?.replica.have().length ?? 0;
    return [
      ...(isReady(host) ? [] : [`${card.name} is not ready`]),
      // A node may have to begin a log again, once for each peer that has another version.
      ...(logs <= boots * hosts.length ? [] : [`${card.name} keeps ${logs} logs of ${boots} boots`]),
    ].map((what) => ({ count: 'notConverged' as const, what }));
  });
}

function isReady({ card, node }: Host): boolean {
  return node?.roster.members().some(({ peer, presence }) => peer === card.peer && presence.ready) === true;
}

/** The tables on a disk may lag behind its logs for a moment, but never lead them (L9). */
function tablesAstray({ hosts }: World): Violation[] {
  return [...hosts.values()].flatMap(({ card, disk }) => {
    const problem = disk.wasAhead ? 'were ahead of' : disk.isProjected ? undefined : 'stay behind';
    return problem ? [{ count: 'notConverged' as const, what: `the tables of ${card.name} ${problem} its logs` }] : [];
  });
}

/** Logs and tables of all nodes must be equal. */
function different(schedule: Schedule, world: World, observer: Observer): Violation[] {
  const { keepMs, nodes } = schedule;
  const [first, ...rest] = world.hosts.values();
  if (first === undefined) return [];
  // Nodes drop old events at different times.
  const shared = keepMs === undefined ? SHARED_TABLES : [];
  const tables = nodes.some(({ isNext }) => isNext) ? shared.filter((table) => !OF_VERSIONS.includes(table)) : shared;
  const firsts = new Map(tables.map((table) => [table, rowsOf(first, table)]));
  return rest.flatMap((other) => {
    const names = tables.filter((table) => !isDeepStrictEqual(firsts.get(table), rowsOf(other, table)));
    const what = [...(hasSameLogs(first, other, onlyAtLiar(schedule, observer)) ? [] : ['logs']), ...names].join(', ');
    const where = `${other.card.name} and ${first.card.name}`;
    return what === '' ? [] : [{ count: 'notConverged' as const, what: `${where} differ in ${what}` }];
  });
}

/** Returns the rows as they are stored. The order of their fields depends on the order of the records. */
function rowsOf({ disk }: Host, table: TableName): unknown {
  return JSON.parse(JSON.stringify(disk.rows(table)));
}
