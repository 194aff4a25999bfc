import { join } from 'node:path';
import { checkMachine } from '../../scripts/rigs/cluster/check-machine.ts';
import { ownCluster } from '../../scripts/rigs/cluster/cluster.ts';
import { takeDown } from '../../scripts/rigs/cluster/down.ts';
import { commandInside, environmentOf } from '../../scripts/rigs/cluster/inside.ts';
import { untilInterrupted } from '../../scripts/rigs/cluster/interrupted.ts';
import { openToolbox } from '../../scripts/rigs/cluster/toolbox.ts';
import { bringUp } from '../../scripts/rigs/cluster/up.ts';
import { ServerProcess } from '../server-process.ts';
import type { Rounds } from './processes/inside.ts';
import type { Round } from './round.ts';

export interface RunsOptions {
  readonly runs: number;
  /** Folder for CPU profiles of the nodes. */
  readonly profileDir?: string;
  readonly tell: (line: string) => void;
}

export interface RunsReport extends Round {
  readonly case: 'runs';
  /** The same number of runs, all requested at the same moment. Absent in older reports. */
  readonly burst?: Round;
}

/** Runs coding agents in Jobs of the test cluster. A cluster that was already running stays up. */
export async function runRuns({ runs, profileDir, tell }: RunsOptions): Promise<RunsReport> {
  checkMachine();
  const cluster = ownCluster();
  const toolbox = await openToolbox();
  const isOurs = await bringUp(cluster, toolbox, untilInterrupted());
  try {
    const inside = await ServerProcess.start(join(import.meta.dirname, 'processes', 'inside.ts'), {
      env: environmentOf(cluster, toolbox),
      launcher: commandInside(cluster, [process.execPath]),
    });
    try {
      const { inTurn, burst } = (await inside.ask({ runs, profileDir })) as Rounds;
      for (const [name, { acknowledgedToRequest: own, apiServer, saved }] of Object.entries({ inTurn, burst })) {
        const times = `acknowledged → Job asked for: p50 ${own.p50} ms; API server: p50 ${apiServer.p50} ms`;
        tell(`${name}: ${times}; saved: ${saved}`);
      }
      return { case: 'runs', ...inTurn, burst };
    } finally {
      await inside.stop();
    }
  } finally {
    if (isOurs) await takeDown(cluster);
  }
}
