import type { MeshEvent } from '../../../protocols/events/event.ts';
import { buildEventId, type EventId } from '../../../protocols/ids.ts';
import { type Budget, ManifestSchema } from '../../../protocols/manifest.ts';
import { mergeRoutes } from '../../../roles/orchestrator/routing/routes.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { issueEvent } from '../../fakes/events.ts';
import { SimClock } from '../whole/clock.ts';
import type { AskingPlant } from '../whole/plants.ts';
import { Recorder } from '../whole/recorder.ts';
import type { NodeSpec } from '../whole/schedule.ts';
import { wallAt } from '../whole/sim-runtime.ts';
import { Trace } from '../whole/trace.ts';
import { World } from '../whole/world.ts';

/** Gets the alerts. */
export const FIRST = 'first-general';
export const SECOND = 'second-general';
/** About the size of a real prompt. */
const PROMPT = 'Look before you answer. '.repeat(250);

export interface AskingWorldOptions {
  readonly seed: number;
  readonly nodes: readonly NodeSpec[];
  readonly budget: Partial<Budget>;
  readonly createModel: (clock: SimClock) => Model | undefined;
  readonly plant?: AskingPlant | undefined;
}

export interface AskingWorld {
  readonly world: World;
  readonly observer: Recorder;
  readonly trace: Trace;
}

/** Starts a mesh whose generals have the tool `ask_general`, and no other. */
export function createAskingWorld({ seed, nodes, budget, createModel, plant }: AskingWorldOptions): AskingWorld {
  const [clock, trace] = [new SimClock(), new Trace()];
  const observer = new Recorder({ clock, trace, names: new Map(nodes.map(({ name }) => [peerNamed(name), name])) });
  const toManifest = (name: string) =>
    ManifestSchema.parse({
      name,
      title: name,
      specialisations: [name],
      looksAt: ['all'],
      tools: ['ask_general'],
      budget,
    });
  const rule = { match: { kind: 'needs_attention' }, generals: [FIRST], strategy: 'load_balanced' } as const;
  const office = {
    routes: mergeRoutes([{ ...rule, priority: 'critical' }], { defaults: false }),
    adapters: Object({}),
    forge: Object({}),
    generals: {
      model: createModel(clock),
      templates: {
        render: (name: string, { payload }: { payload?: string }) => (name.endsWith('user') ? `${payload}` : PROMPT),
      },
      manifests: new Map([FIRST, SECOND].map((name) => [name, toManifest(name)])),
    },
  };
  const world = new World(nodes, { seed, mode: 'copied', plant, office }, { clock, probe: observer, trace });
  observer.onEnded = (name) => world.endedByItself(name);
  world.mend();
  return { world, observer, trace };
}

/** A general has room for one task, so that every circle of questions comes back to a general that was full. */
export function describeNode(name: string, role: NodeSpec['role'], cluster: string): NodeSpec {
  const offers = role === 'general' ? [FIRST, SECOND] : [];
  const generals = offers.map((each) => ({
    name: each,
    specialisations: [each.split('-')[0] ?? ''],
    concurrency: 1,
    capacity: 1,
  }));
  return { name, cluster, role, offers, card: { generals } };
}

/** Sends an alert to the aggregator, once. */
export function sendAlert(number: number, { world, observer }: AskingWorld, fields: Partial<MeshEvent> = {}): EventId {
  const id = buildEventId('alertmanager', `${number}`);
  const event: MeshEvent = {
    ...issueEvent(),
    id,
    correlationid: id,
    kind: 'needs_attention',
    type: 'io.prometheus.alertmanager.firing',
    subject: `alert-${number}`,
    repository: '',
    time: new Date(wallAt(world.clock.now)).toISOString(),
    data: { alert: { name: 'Slow', status: 'firing', summary: 'It is slow.', labels: {} } },
    ...fields,
  };
  const node = world.running().find(({ aggregator }) => aggregator !== undefined);
  void node?.aggregator?.admit({ status: 'event', event, mac: `mac-${number}` }, 'alertmanager').then(({ status }) => {
    if (node.isAlive() && status === 'accepted') observer.answered(node.card.name, id);
  });
  return id;
}

/** Whether every node runs, and none has anything left to do. */
export function isIdle({ world }: AskingWorld): boolean {
  return [...world.hosts.values()].every(
    ({ node, disk }) => node !== undefined && disk.size('open') === 0 && disk.size('inbox') === 0,
  );
}
