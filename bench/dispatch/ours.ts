import { BenchMesh, type BenchMeshOptions } from '../nodes/bench-mesh.ts';
import type { Driven, Traced } from '../nodes/messages.ts';
import { GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from '../nodes/task-mesh.ts';
import type { Contender, Load, Measured } from './load.ts';

/** Milliseconds from the submitting call until each record of a task is synced at the node named in the key. */
type Stages = Readonly<Record<string, Float64Array>>;

export interface Ours extends Contender {
  run(load: Load): Promise<Measured & Pick<Driven, 'dispatch' | 'whole'>>;
  /** Measures with one task in flight when each record is synced at which node. */
  stages(load: Omit<Load, 'inFlight'>): Promise<Stages>;
}

/** Starts an orchestrator, which submits the events, and a node with one general: two processes and nothing else. */
export async function startOurs({
  profileDir,
  release,
}: Pick<BenchMeshOptions, 'profileDir' | 'release'>): Promise<Ours> {
  const mesh = await BenchMesh.start({
    nodes: [ORCHESTRATOR, GENERAL],
    overrides: ONE_TASK_EACH,
    profileDir,
    release,
  });
  const [orchestrator, general] = [mesh.node(ORCHESTRATOR.name), mesh.node(GENERAL.name)];
  return {
    name: release === undefined ? 'ours' : `mindmesh ${release}`,
    pids: { orchestrator: orchestrator.pid, general: general.pid },
    setup: { sync: 'every record, before anybody acts on it' },
    hasBackgroundWork: true,
    run: (load) => orchestrator.ask('drive', load),
    stages: async (load) => {
      const types = ['event', 'distribution', 'accepted', 'started', 'done', 'settled'];
      await Promise.all([orchestrator.ask('trace', { types }), general.ask('trace', { types })]);
      const { calledAt } = await orchestrator.ask('drive', { ...load, inFlight: 1 });
      const traces = {
        orchestrator: await orchestrator.ask('traced', {}),
        general: await general.ask('traced', {}),
      };
      return stagesOf(calledAt, traces);
    },
    stop: () => mesh.stop(),
  };
}

function stagesOf(calledAt: ReadonlyMap<string, number>, traces: Readonly<Record<string, Traced>>): Stages {
  const stages = new Map<string, number[]>();
  for (const [node, { events }] of Object.entries(traces)) {
    for (const [id, times] of events) {
      const start = calledAt.get(id);
      if (start === undefined) continue;
      for (const [type, at] of Object.entries(times)) {
        const name = `${type} at the ${node}`;
        const values = stages.get(name) ?? [];
        values.push(at - start);
        stages.set(name, values);
      }
    }
  }
  return Object.fromEntries([...stages].map(([name, values]) => [name, Float64Array.from(values)]));
}
