import type { EventId } from '../../../protocols/ids.ts';
import type { SimDisk } from './disk.ts';
import type { Observer } from './observer.ts';
import type { Fault } from './schedule.ts';
import { ANSWER_TOKENS } from './sim-answerers.ts';
import { announceUninvited } from './uninvited.ts';
import type { Host, World } from './world.ts';

type FaultOf<T extends Fault['type']> = Extract<Fault, { type: T }>;
type Doers = { readonly [T in Fault['type']]: (fault: FaultOf<T>, world: World, observer: Observer) => void };

const DOERS: Doers = {
  kill: (fault, world) => strike(fault, world, 'closed', (host) => host.disk.afterKill()),
  'power cut': (fault, world, observer) =>
    strike(fault, world, 'silent', (host) => {
      const before = host.disk.eventIds();
      const after = host.disk.afterPowerCut();
      checkSynced(host.card.name, before, after.eventIds(), observer);
      return after;
    }),
  'disk lost': (fault, world, observer) => {
    observer.lostDisk(fault.node);
    strike(fault, world, 'silent', (host) => otherDisk(host, host.disk.empty()));
  },
  restore: (fault, world, observer) => {
    observer.lostDisk(fault.node);
    strike(fault, world, 'silent', (host) => otherDisk(host, host.disk.restored(world.backupOf(host, fault.ageMs))));
  },
  'disk full': ({ node }, world, observer) => {
    world.host(node).disk.fill(() => observer.ended(node, 'its disk is full'));
  },
  leave: ({ node, downMs }, world) => leave(world.host(node), downMs, world),
  partition,
  stall: ({ from, to }, world) => world.network.stall(world.host(from).card.peer, world.host(to).card.peer),
  'disk stall': ({ node, ms }, world) => world.host(node).disk.stall(ms),
  'peer stall': ({ from, to, ms }, world) =>
    world.network.hold(world.host(from).card.peer, world.host(to).card.peer, ms),
  'service stall': ({ service, ms }, world) => world.outages.stall(service, ms),
  away: ({ service, cluster, ms, isLimit = false }, world) =>
    world.outages.begin({ service, cluster, isLimit, until: world.clock.now + ms }),
  'key rejected': ({ cluster, ms }, world) =>
    world.outages.begin({
      service: 'model',
      cluster,
      isLimit: false,
      isKeyRejected: true,
      until: world.clock.now + ms,
    }),
  budget: ({ repository, ms }, { outages: { budgets }, clock }) => {
    budgets.repositories[repository] = { tokens: 4 * ANSWER_TOKENS };
    clock.after(ms, () => delete budgets.repositories[repository]);
  },
  uninvited: ({ ms }, world) => announceUninvited(ms, world),
  lie: ({ about }, world) => world.liar.add(about),
  clock: ({ node, byMs }, world) => {
    world.host(node).aheadMs += byMs;
  },
  weather: ({ weather, ms }, world) => {
    world.network.weather = weather;
    world.clock.after(ms, () => {
      if (world.network.weather === weather) world.mendWeather();
    });
  },
};

/** Applies a fault of the schedule to a world. */
export function doFault(fault: Fault, world: World, observer: Observer): void {
  observer.note('node' in fault ? fault.node : 'world', describeFault(fault));
  // The type determines its function, which TypeScript cannot infer through the union.
  (DOERS[fault.type] as (fault: Fault, world: World, observer: Observer) => void)(fault, world, observer);
}

export function describeFault(fault: Fault): string {
  const { type, at: _at, ...facts } = fault;
  return `fault: ${type} ${JSON.stringify(facts)}`;
}

/** Affects the disk even if the node is already down. */
function strike(
  { node, downMs }: { readonly node: string; readonly downMs: number },
  world: World,
  how: 'closed' | 'silent',
  diskAfter: (host: Host) => SimDisk,
): void {
  const host = world.host(node);
  const wasUp = host.node !== undefined;
  world.end(host, how);
  host.disk = diskAfter(host);
  if (wasUp) world.clock.after(downMs, () => world.boot(host));
}

/** Backups of the lost disk are useless for the new one. */
function otherDisk(host: Host, next: SimDisk): SimDisk {
  host.backups.length = 0;
  return next;
}

/** Everything acknowledged with 2xx must be on the disk of the node that answered, even after a power cut (I1). */
function checkSynced(node: string, before: readonly EventId[], after: readonly EventId[], observer: Observer): void {
  const left = new Set(after);
  for (const eventId of before) {
    if (!left.has(eventId) && observer.ackedBy.get(eventId)?.has(node)) observer.unsynced.push({ node, eventId });
  }
}

/** Stops a process in an orderly way and starts it again; kills it if it takes too long. */
function leave(host: Host, downMs: number, world: World): void {
  const { node } = host;
  if (node === undefined) return;
  const gone = () => {
    if (host.node !== node) return;
    world.end(host, 'closed');
    host.disk = host.disk.afterKill();
  };
  node.stop().then(gone, gone);
  world.clock.after(downMs, () => {
    gone();
    world.boot(host);
  });
}

function partition(fault: Extract<Fault, { type: 'partition' }>, world: World): void {
  const { network, clock } = world;
  const inside = fault.nodes.map((name) => world.host(name).card.peer);
  const outside = [...world.hosts.values()].map(({ card }) => card.peer).filter((peer) => !inside.includes(peer));
  const ways = inside.flatMap((a) =>
    outside.flatMap((b) => [
      ...(fault.way === 'in' ? [] : [[a, b] as const]),
      ...(fault.way === 'out' ? [] : [[b, a] as const]),
    ]),
  );
  for (const [from, to] of ways) network.block(from, to);
  clock.after(fault.ms, () => {
    for (const [from, to] of ways) network.unblock(from, to);
  });
}
