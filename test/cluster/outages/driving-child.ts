// Runs in the network of a cluster: a node that drives agents there, while its parent disturbs one of the two. Reports
// each step when it has been reached.
import { RunTaskSchema } from '../../../protocols/work/run.ts';
import { waitFor } from '../../support/wait-for.ts';
import { kubectl } from '../kubectl.ts';
import { BASH_IMAGE } from '../own-images.ts';
import { startRunDaemon } from '../run-daemon.ts';

const [namespace = ''] = process.argv.slice(2);
const RUNS = 4;
const PATIENCE_MS = 900_000;

const { client, stop } = await startRunDaemon({ namespace, jobs: { image: BASH_IMAGE }, script: 'sleep 20' });
for (let made = 0; made < RUNS; made++) {
  const spec = { repositoryUrl: `https://git.test/acme/api-${made}`, sourceBranch: 'main', githubUser: 'ada' };
  await client.wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
}
const areAtWork = async () => {
  const phases = await kubectl([
    'get',
    'pods',
    `--namespace=${namespace}`,
    '--output=jsonpath={.items[*].status.phase}',
  ]);
  return phases === Array(RUNS).fill('Running').join(' ');
};
await waitFor('their Pods', areAtWork, PATIENCE_MS);
process.send?.('at work');
const haveEnded = async () => {
  const runs = await client.runs({ all: true });
  return runs.length === RUNS && runs.every(({ phase }) => phase === 'Succeeded') ? runs : undefined;
};
const ended = await waitFor('all to end well', haveEnded, PATIENCE_MS);
process.send?.(ended.map(({ run, attempt }) => `${run}-${attempt}`).sort());
await stop();
process.disconnect?.();
