// Runs a real node, composed like `mindmesh run`, that answers messages of the bench: node-main.ts run CONFIG
import { writeHeapSnapshot } from 'node:v8';
import { VERSION } from '../../daemon/commands/cli/commands/maintenance/version.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import { exitOnUncaught } from '../../daemon/node/lifecycle.ts';
import { composeNode, type Daemon } from '../../daemon/node/node.ts';
import { appendEvents } from './append.ts';
import { CommitTrace } from './commit-trace.ts';
import { Driver } from './driver.ts';
import { JobTrace } from './job-trace.ts';
import type { JobName, Jobs } from './messages.ts';
import { ReachWatch } from './reach-watch.ts';
import { watchReturn } from './return-watch.ts';

type Work = { readonly [N in JobName]: (ask: Jobs[N]['ask']) => Jobs[N]['answer'] | Promise<Jobs[N]['answer']> };

/** Time to deliver the answer to `leave`. */
const LAST_ANSWER_MS = 50;

void main(process.argv[3] ?? '');

async function main(file: string): Promise<void> {
  const daemon = await composeNode(await loadConfig({ file, env: process.env, cwd: process.cwd() }), VERSION);
  exitOnUncaught(daemon.log);
  const work = workOf(daemon);
  process.on('message', async (message: { readonly job: JobName }) => {
    const perform: (ask: never) => object | Promise<object> = work[message.job];
    process.send?.(await perform(message as never));
  });
  // Leaves no process behind if the benchmark is killed.
  process.on('disconnect', () => process.exit());
  await daemon.start();
  process.send?.({ ready: true, url: '' });
}

function workOf(daemon: Daemon): Work {
  const { core } = daemon;
  const trace = new CommitTrace(core.replica);
  const driver = new Driver(core.replica);
  const watch = new ReachWatch(core);
  const jobs = new JobTrace();
  return {
    state: () => ({
      connected: core.mesh.connected().length,
      ready: core.isReady(),
      live: core.roster.members().filter((member) => member.live && member.presence.ready).length,
    }),
    append: (ask) => appendEvents(ask, core.replica),
    records: async ({ records }) => {
      await Promise.all(records.map((record) => core.replica.append(record)));
      return {};
    },
    drive: (ask) => driver.drive(ask),
    trace: ({ types }) => {
      trace.begin(types);
      return {};
    },
    traced: () => trace.end(),
    reach: (ask) => watch.reach(ask),
    return: (ask) => watchReturn(ask, core),
    jobsMade: () => jobs.made(),
    memory: () => {
      globalThis.gc?.();
      const { heapUsed: heapBytes, rss: rssBytes } = process.memoryUsage();
      return { heapBytes, rssBytes };
    },
    snapshot: ({ file }) => {
      writeHeapSnapshot(file);
      return {};
    },
    leave: async () => {
      await daemon.stop();
      setTimeout(() => process.exit(), LAST_ANSWER_MS);
      return {};
    },
  };
}
