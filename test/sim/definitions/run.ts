import type { SetStamp } from '../../../protocols/definitions/set-stamp.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { SimClock } from '../whole/clock.ts';
import { doFault } from '../whole/do-faults.ts';
import { deliver } from '../whole/outside.ts';
import { Recorder } from '../whole/recorder.ts';
import { ONE_OF_THEM } from '../whole/routes.ts';
import { rest } from '../whole/run.ts';
import { endOf } from '../whole/schedule.ts';
import type { OptIn } from '../whole/sim-node.ts';
import { Trace } from '../whole/trace.ts';
import { World } from '../whole/world.ts';
import { type Apply, type Plan, toFiles } from './plan.ts';

export const SET_PLANTS = ['replaced sets are forgotten'] as const;
export type SetPlant = (typeof SET_PLANTS)[number];

export interface SetRun {
  readonly plan: Plan;
  readonly world: World;
  readonly observer: Recorder;
  readonly trace: Trace;
  /** The applies that succeeded. */
  readonly applied: readonly (Apply & { readonly stamp: SetStamp })[];
}

const OPT_IN: OptIn = {
  from: ['orc-us', 'orc-eu'].map(peerNamed),
  routing: { defaults: false, routes: [{ name: 'own', generals: [ONE_OF_THEM], strategy: 'load_balanced' }] },
};

const forgetReplaced: OptIn['view'] = (sets) => ({
  current: () => sets.current(),
  find: (id) => (sets.current()?.stamp.id === id ? sets.current() : undefined),
  isAwaited: (id) => sets.isAwaited(id),
  onChange: (listener) => sets.onChange(listener),
});

/** Runs a world in which sets are applied, until it has settled. The same plan gives the same run. */
export async function runSets(plan: Plan, plant?: SetPlant): Promise<SetRun> {
  const { seed, mode, keepMs, nodes, deliveries, faults, applies } = plan;
  const [clock, trace] = [new SimClock(), new Trace()];
  const observer = new Recorder({ clock, trace, names: new Map(nodes.map(({ name }) => [peerNamed(name), name])) });
  const optIn = { ...OPT_IN, view: plant && forgetReplaced };
  const world = new World(nodes, { seed, mode, keepMs, optIn }, { clock, probe: observer, trace });
  const applied: SetRun['applied'][number][] = [];
  observer.onEnded = (name) => world.endedByItself(name);
  world.mend();
  for (const delivery of deliveries) clock.after(delivery.at, () => deliver(delivery, world, observer));
  for (const fault of faults) clock.after(fault.at, () => doFault(fault, world, observer));
  const record = async (each: Apply) => {
    const stamp = await apply(each, world).catch((error: unknown) => observer.note(each.node, `apply: ${error}`));
    if (!stamp) return;
    observer.note(each.node, `apply: version ${stamp.version} ${stamp.id} with ${each.generals.join(', ')}`);
    applied.push({ ...each, stamp });
  };
  for (const each of applies) clock.after(each.at, () => void record(each));
  await clock.runUntil(Math.max(...[...deliveries, ...applies].map(({ at }) => at), ...faults.map(endOf)));
  world.mend();
  await rest(plan, world, observer);
  if (keepMs !== undefined) {
    await clock.runUntil(clock.now + 2 * keepMs);
    await rest(plan, world, observer);
  }
  return { plan, world, observer, trace, applied };
}

/** A node serves its API only once it is a member. */
async function apply(each: Apply, world: World): Promise<SetStamp | undefined> {
  const { node } = world.host(each.node);
  if (node?.sets === undefined || node.roster.members().length === 0) return undefined;
  const stamp = await node.sets.write({ files: toFiles(each), by: each.by, replaces: node.sets.newest()?.id });
  return node.isAlive() ? stamp : undefined;
}
