import { createDispatcher } from '../../daemon/adapters/mesh/dispatch/dispatcher.ts';
import { General } from '../../roles/general/general.ts';
import { createNoteAnalysis } from '../../roles/general/workflow/analysis.ts';
import type { AgentHandler } from '../../roles/general/workflow/runner.ts';
import { Announcer } from '../../roles/membership/announcer.ts';
import { MeshRoster } from '../../roles/membership/roster.ts';
import { Orchestrator } from '../../roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import type { DispatchHandler } from '../../roles/ports/mesh/dispatcher.ts';
import { loadEventHistory } from '../../roles/replica/queries/event-histories.ts';
import { Replica } from '../../roles/replica/replica.ts';
import { LogSync } from '../../roles/replica/sync/log-sync.ts';
import { MESH_PROJECTIONS } from '../../roles/replica/tables/projections.ts';
import { cardOf } from '../fakes/cards.ts';
import { meshEvent } from '../fakes/events.ts';
import { fakeIdentity } from '../fakes/fake-identity.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { chanceOf } from './whole/chance.ts';
import { SimClock } from './whole/clock.ts';
import { SimNetwork } from './whole/network.ts';
import { SILENT_METER, simRuntime, troubleLog } from './whole/sim-runtime.ts';

const ECHO = 'echo-general';
const ROUTES = mergeRoutes([
  { name: 'echo', match: { kind: 'other' }, generals: [ECHO], strategy: 'round_robin', priority: 'normal' },
]);
const EVENT = meshEvent({ kind: 'other', subject: 'hello' });
const CARDS = { owner: cardOf('owner'), worker: cardOf('worker', { offers: [ECHO] }) };
const WORK_MS = 10_000;

/** The smallest mesh: an orchestrator, and a general that answers with the subject of its event. */
export function createEchoMesh() {
  const [clock, chance] = [new SimClock(), chanceOf(1)];
  const network = new SimNetwork({ clock, chance, onFrame: () => {} });
  const errors: string[] = [];

  async function boot(name: keyof typeof CARDS, disk = new MemoryDisk()) {
    const card = CARDS[name];
    const self = card.peer;
    let isAlive = true;
    const log = troubleLog((phrase) => isAlive && errors.push(phrase));
    const runtime = simRuntime({ clock, chance, log, aheadMs: () => 0, isAlive: () => isAlive });
    const base = { runtime, meter: SILENT_METER, redact: (text: string) => text, mesh: network.join(self) };
    const replica = new Replica(
      { card },
      { ...base, disk, tables: disk, identity: fakeIdentity(self), projections: MESH_PROJECTIONS },
    );
    const roster = new MeshRoster({ self }, base);
    const handler: DispatchHandler = {
      offer: (...args) => general.offer(...args),
      note: (...args) => orchestrator?.note(...args),
    };
    const dispatcher = createDispatcher({ self }, { ...base, handler });
    const parts = { ...base, journal: replica, tables: replica.tables, roster, dispatcher };
    const echo: AgentHandler = (_runner, { event }) =>
      new Promise((resolve) => runtime.after(WORK_MS, () => resolve(createNoteAnalysis(event.subject))));
    const general = new General({ self: card, generals: card.generals }, { ...parts, handlerOf: () => echo });
    const orchestrator = name === 'owner' ? new Orchestrator({ self: card, routes: ROUTES }, parts) : undefined;
    const liveMembers = () => roster.members().flatMap(({ peer }) => (peer === self ? [] : peer));
    const status = () => ({ ready: true, load: general.load() });
    await replica.start();
    await replica.append({ type: 'card', at: runtime.wall(), card });
    network.dial(self);
    new LogSync({ self }, { ...base, replica, liveMembers }).start();
    new Announcer({ self: card }, { ...parts, status, epoch: () => replica.epoch }).start();
    await orchestrator?.start();
    await general.start();
    return {
      emit: () => replica.append({ type: 'event', at: runtime.wall(), event: EVENT }),
      history: () => loadEventHistory(EVENT.id, parts),
      /** Returns what survives on its disk. */
      kill: () => {
        isAlive = false;
        network.leave(self, 'silent');
        return disk.crash();
      },
    };
  }

  return { boot, errors, advance: (ms: number) => clock.runUntil(clock.now + ms) };
}
