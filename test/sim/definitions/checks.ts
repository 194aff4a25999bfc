import type { EventId } from '../../../protocols/ids.ts';
import { violationsOf } from '../whole/checks.ts';
import { taskKey } from '../whole/observer.ts';
import { endOf } from '../whole/schedule.ts';
import { APPLIED } from './plan.ts';
import type { SetRun } from './run.ts';

export const SET_COUNTS = [
  /** One of the checks of every simulated mesh fails: see `../whole/checks.ts`. */
  'brokenMesh',
  /** Nodes run different sets, or have lost one without a trace. */
  'differentSets',
  /** A general of the set with which an event was distributed did not answer it. */
  'lostTasks',
  /** A task started again, without a failure or a fault. */
  'repeatedTasks',
  /** A task ran with another set than its event was distributed with. */
  'wrongVersions',
] as const;
type SetCount = (typeof SET_COUNTS)[number];

/** What one run contributes to the total. Plain values, because they are sent between threads. */
export interface SetResult {
  readonly seed: number;
  readonly counts: Readonly<Record<SetCount, number>>;
  readonly violations: readonly string[];
  readonly applies: number;
  readonly lostSets: number;
  /** Results of applied generals. */
  readonly answers: number;
}

export function judgeSets(run: SetRun): SetResult {
  const { plan, world, observer, applied } = run;
  const found: Record<SetCount, readonly string[]> = {
    brokenMesh: violationsOf(plan, world, observer).map(({ what, eventId = '' }) => `${what} ${eventId}`),
    differentSets: findDifferentSets(run),
    lostTasks: findLostTasks(run),
    repeatedTasks: findRepeatedTasks(run),
    wrongVersions: findWrongVersions(run),
  };
  const history = world.running()[0]?.sets?.history() ?? [];
  return {
    seed: plan.seed,
    counts: Object.fromEntries(SET_COUNTS.map((name) => [name, found[name].length])) as SetResult['counts'],
    violations: Object.values(found).flat(),
    applies: applied.length,
    lostSets: history.filter(({ state }) => state === 'lost').length,
    answers: observer.listFacts('done').filter(({ record }) => record.result.definitions !== undefined).length,
  };
}

function findDifferentSets({ plan, world, applied }: SetRun): string[] {
  const nodes = world.running();
  const winner = nodes[0]?.sets?.current();
  const highest = Math.max(0, ...applied.map(({ stamp }) => stamp.version));
  const defined = winner?.definitions.generals.map(({ manifest }) => manifest.name) ?? [];
  return nodes.flatMap(({ card, sets }) => {
    const { id, version = 0 } = sets?.current()?.stamp ?? {};
    const missing = plan.keepMs === undefined ? applied.filter(({ stamp }) => !sets?.counts(stamp.id)) : [];
    const stale = card.generals.filter(({ name, source }) => source === 'applied' && !defined.includes(name));
    return [
      ...(id === winner?.stamp.id && version >= highest ? [] : [`${card.name} runs version ${version} ${id}`]),
      ...missing.map(({ by }) => `${card.name} does not have the set of ${by}`),
      ...stale.map(({ name }) => `${card.name} still offers ${name}`),
    ];
  });
}

/** Time in which a set reaches all nodes, and their offers come back. */
const ANNOUNCE_MS = 1_000;

/** What is due follows from the files that were applied, not from the slots that an owner chose. */
function findLostTasks(run: SetRun): string[] {
  const { observer, applied } = run;
  return [...observer.acked].flatMap(([eventId, arrivedAt]) => {
    const { event, distribution, tasks } = observer.storyOf(eventId);
    const set = applied.find(({ stamp }) => stamp.id === distribution?.definitions?.id);
    const due = set?.generals.filter((name) => APPLIED[name].kind === event?.kind) ?? [];
    // A cluster gets tasks of a new general once the owner knows that it offers the general.
    const isAnnounced = arrivedAt > (set?.at ?? 0) + ANNOUNCE_MS && !isDisturbed(eventId, run);
    return due.flatMap((name) => {
      const done = tasks.filter(({ general, state }) => general === name && state === 'done');
      const expected = APPLIED[name].where === 'each-cluster' && isAnnounced ? 2 : 1;
      return done.length >= expected ? [] : `${name} answered ${eventId} ${done.length} of ${expected} times`;
    });
  });
}

function findRepeatedTasks(run: SetRun): string[] {
  const { observer } = run;
  const ends = [...observer.listFacts('failed'), ...observer.listFacts('handed-back')];
  const excuses = Map.groupBy(ends, ({ record }) => taskKey(record.eventId, record.slot));
  return [...Map.groupBy(observer.begins, ({ eventId, slot }) => taskKey(eventId, slot))].flatMap(([key, begins]) => {
    const isRepeated = begins.length > 1 + (excuses.get(key)?.length ?? 0);
    const isExcused = begins.some(({ eventId }) => isDisturbed(eventId, run));
    return isRepeated && !isExcused ? `${key} started ${begins.length} times` : [];
  });
}

function findWrongVersions({ observer }: SetRun): string[] {
  const decisions = Map.groupBy(observer.listFacts('distribution'), ({ record }) => record.eventId);
  // A task that is reopened gets the current set, like a retried dead letter.
  const retried = new Set(observer.listFacts('retried').map(({ record }) => taskKey(record.eventId, record.slot)));
  return observer.listFacts('done').flatMap(({ record: { eventId, slot, result } }) => {
    if (!Object.keys(APPLIED).some((name) => slot.startsWith(name)) || retried.has(taskKey(eventId, slot))) return [];
    // During a partition, two owners may decide with different sets.
    const isNamed = decisions.get(eventId)?.some(({ record }) => record.definitions?.id === result.definitions?.id);
    return isNamed ? [] : `${slot} answered ${eventId} with version ${result.definitions?.version}`;
  });
}

/** Time that nodes need after a fault to find each other again, and to catch up. */
const AFTERMATH_MS = 30_000;

/** Whether a fault overlapped the life of the event. A stalled stream has no end that the plan knows. */
function isDisturbed(eventId: EventId, { plan, observer }: SetRun): boolean {
  const [from = 0, to = Number.POSITIVE_INFINITY] = [observer.acked.get(eventId), observer.settledAt.get(eventId)];
  return plan.faults.some((fault) => fault.at <= to && (fault.type === 'stall' || endOf(fault) + AFTERMATH_MS >= from));
}
