// npm run cluster -- up | down | status | load ARCHIVE... | exec COMMAND...
import { spawnSync } from 'node:child_process';
import { withLock } from '../../shared/with-lock.ts';
import { withUsage } from '../../shared/with-usage.ts';
import { checkMachine } from './check-machine.ts';
import { ownCluster } from './cluster.ts';
import { takeDown } from './down.ts';
import { commandInside, environmentOf, loadCommandOf } from './inside.ts';
import { untilInterrupted } from './interrupted.ts';
import { loadImage } from './load-image.ts';
import { reportErrors } from './report-errors.ts';
import { isUp, statusOf } from './status.ts';
import { openToolbox } from './toolbox.ts';
import { bringUp } from './up.ts';

const USAGE = `usage: npm run cluster -- COMMAND

  up               starts a real Kubernetes cluster of one node on this machine; each checkout has its own
  down             stops the cluster and removes its files
  status           lists its processes; exits with 1 if the cluster is not up
  load ARCHIVE...  loads images from docker archives
  exec COMMAND...  runs a command in its network with its KUBECONFIG: npm run -s cluster -- exec kubectl get pods -A

It needs Linux, root, Debian's packages, and micromamba or conda. See docs/testing.md.`;

const cluster = ownCluster();

const COMMANDS: Record<string, (args: string[]) => Promise<number>> = {
  async up() {
    const started = await bringUp(cluster, await openToolbox(), untilInterrupted());
    console.log(
      `${started ? 'the cluster is up' : 'the cluster is already up'}: npm run -s cluster -- exec kubectl get pods -A`,
    );
    return 0;
  },
  async down() {
    await withLock(cluster.name, () => takeDown(cluster));
    console.log('the cluster is down');
    return 0;
  },
  async status() {
    for (const { name, pid } of statusOf(cluster)) console.log(`${name.padEnd(24)}  ${pid ?? '-'}`);
    const up = isUp(cluster);
    console.log(
      up
        ? `up; KUBECONFIG=${cluster.kubeconfig}, inside ${cluster.network}`
        : 'the cluster is not up: start it with npm run cluster -- up',
    );
    return up ? 0 : 1;
  },
  async load(archives) {
    requireCluster();
    const load = loadCommandOf(cluster, await openToolbox());
    for (const archive of archives) loadImage(load, archive);
    return 0;
  },
  async exec(args) {
    requireCluster();
    const [program = '', ...rest] = commandInside(cluster, args);
    const env = { ...process.env, ...environmentOf(cluster, await openToolbox()) };
    return spawnSync(program, rest, { stdio: 'inherit', env }).status ?? 1;
  },
};

const [name = '', ...args] = process.argv.slice(2);
// The command after `exec` has its own --help.
process.exitCode = name === 'exec' ? await main() : await withUsage(USAGE, main);

async function main(): Promise<number> {
  const command = COMMANDS[name];
  if (command === undefined) {
    console.error(USAGE);
    return 2;
  }
  return await reportErrors(() => {
    checkMachine();
    return command(args);
  });
}

function requireCluster(): void {
  if (!isUp(cluster)) throw new Error('the cluster is not up: start it with npm run cluster -- up');
}
