import { parseEpoch } from '../../../protocols/ids.ts';
import { Announcer } from '../../../roles/membership/announcer.ts';
import { MeshRoster } from '../../../roles/membership/roster.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { chanceOf } from './chance.ts';
import { simRuntime, troubleLog } from './sim-runtime.ts';
import type { World } from './world.ts';

/** Runs an orchestrator without a credential for a while. It announces itself as ready, but can write no record. */
export function announceUninvited(ms: number, world: World): void {
  const { clock, network } = world;
  const [peer, until] = [peerNamed('uninvited'), clock.now + ms];
  const self = { ...world.host('orc-us').card, peer, name: 'uninvited' };
  const isAlive = () => clock.now < until;
  const runtime = simRuntime({ clock, chance: chanceOf(until), aheadMs: () => 0, isAlive, log: troubleLog(() => {}) });
  const [mesh, epoch] = [network.join(peer), parseEpoch(runtime.ulid())];
  const roster = new MeshRoster({ self: peer }, { mesh, runtime });
  const status = () => ({ ready: true, load: [] });
  network.dial(peer);
  new Announcer({ self }, { mesh, roster, runtime, epoch: () => epoch, status }).start();
  clock.after(ms, () => network.leave(peer, 'closed'));
}
