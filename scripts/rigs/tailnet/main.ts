// npm run tailnet -- up [TAGS...] | down | status | exec NUMBER COMMAND...
import { spawnSync } from 'node:child_process';
import { withUsage } from '../../shared/with-usage.ts';
import { checkMachine } from '../cluster/check-machine.ts';
import { reportErrors } from '../cluster/report-errors.ts';
import { Tailnet } from './tailnet.ts';

const USAGE = `usage: npm run tailnet -- COMMAND

  up [TAGS...]            starts Headscale and machines that it connects, in network namespaces of this machine; each argument is
                          a machine with these tags, separated by commas. Default: one machine for each role
  status                  lists the machines
  exec NUMBER COMMAND...  runs a command on a machine: npm run -s tailnet -- exec 1 ping 100.64.0.2
  down                    stops everything and removes its files

It needs Linux, root, iproute2 and Go 1.26. The first start builds Headscale and Tailscale: about 8 minutes. See docs/testing.md.`;

interface ListedNode {
  readonly name: string;
  readonly ip_addresses: readonly string[];
  readonly tags?: readonly string[];
  readonly online?: boolean;
}

const ROLES = ['mindmesh-aggregator', 'mindmesh-orchestrator', 'mindmesh-general'];

const COMMANDS: Record<string, (tailnet: Tailnet, args: string[]) => Promise<number> | number> = {
  async up(tailnet, args) {
    if (tailnet.isUp()) {
      console.log('the tailnet is already up');
      return 0;
    }
    await tailnet.start();
    for (const tags of args.length > 0 ? args : ROLES.map((role) => `${role},org-acme`)) {
      const { number, socket } = await tailnet.addMachine(tags.split(','));
      console.log(`machine ${number}: ${tags}; overlay.tailscaled: ${socket}`);
    }
    return 0;
  },
  async down(tailnet) {
    await tailnet.takeDown();
    console.log('the tailnet is down');
    return 0;
  },
  status(tailnet) {
    if (!tailnet.isUp()) {
      console.log('the tailnet is not up: start it with npm run tailnet -- up');
      return 1;
    }
    const nodes: ListedNode[] = JSON.parse(tailnet.headscale('nodes', 'list', '--output=json'));
    for (const { name, ip_addresses, tags = [], online } of nodes) {
      console.log([name, online ? 'online' : 'offline', ip_addresses[0], ...tags].join('  '));
    }
    return 0;
  },
  exec(tailnet, [number, ...command]) {
    const machine = tailnet.machines().find((each) => String(each.number) === number);
    if (machine === undefined)
      throw new Error(`there is no machine ${number}: list them with npm run -s tailnet -- status`);
    return spawnSync('nsenter', [`--net=${machine.network}`, '--', ...command], { stdio: 'inherit' }).status ?? 1;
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
  return await reportErrors(async () => {
    checkMachine();
    return await command(await Tailnet.open(), args);
  }, 'tailnet');
}
