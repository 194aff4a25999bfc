import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after } from 'node:test';
import { type Child, startChild } from '../../../daemon/commands/dev/child.ts';
import { nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { waitFor } from '../../support/wait-for.ts';
import type { Org } from './org.ts';
import { testFaults } from './table.ts';

const ROUTES = [{ match: { kind: ['pr_created'] }, generals: ['security'] }];
const PARTNER = `orgs: { globex: { keys: [${'A'.repeat(43)}] } }`;

let twin: Child | undefined;
after(() => twin?.signal('SIGKILL'));

/** Copies a data directory, as whoever clones a machine does, and starts both. */
async function startTwin(org: Org, name: string): Promise<void> {
  const [original, copy] = [nodeFilePaths(org.mesh.node(name).dir), nodeFilePaths(join(org.dir, 'copy'))];
  await org.stop(name);
  await mkdir(join(org.dir, 'copy'));
  await cp(original.data, copy.data, { recursive: true });
  const config = JSON.parse(await readFile(original.config, 'utf8'));
  Object.assign(config.node, { name: 'copy', dataDir: copy.data, socket: copy.socket });
  config.mesh.port = await pickPort();
  config.http.general.port = await pickPort();
  await writeFile(copy.config, JSON.stringify(config));
  org.mesh.start(name);
  await org.mesh.waitUntilReady();
  const env = { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' };
  twin = startChild(org.launcher, { name: 'copy', configFile: copy.config, logFile: copy.log, env });
}

async function addOrchestrator(org: Org, more: object): Promise<void> {
  await org.reconfigure('aggregator', (config) => {
    config.node.roles = ['aggregator', 'orchestrator'];
    config.http.orchestrator = { port: 0 };
    config.http.dashboard = { port: 0 };
    Object.assign(config, more);
  });
}

testFaults(
  'faults among nodes',
  [
    {
      title: 'one key that runs twice',
      seenOn: 'orchestrator',
      problem: /two processes use the node key \w+, .*copy.* and general/,
      fix: /Stop the duplicate/,
      cause: (org) => startTwin(org, 'general'),
      mend: async ({ mesh }) => {
        twin?.signal('SIGTERM');
        await twin?.exited;
        const isBack = async () =>
          (await mesh.client('orchestrator').peers()).some(
            ({ name, state }) => name === 'general' && state === 'online',
          );
        await waitFor('the original to count as live', isBack, 60_000);
      },
    },
    {
      title: 'orchestrators with different routes',
      seenOn: 'general',
      problem: /the orchestrators have different routes: aggregator vs\. orchestrator/,
      fix: /Give every orchestrator the same routes/,
      cause: async (org) => {
        await org.reconfigure('orchestrator', (config) => (config.routes = [{ ...ROUTES[0], priority: 'high' }]));
        await addOrchestrator(org, { routes: ROUTES });
      },
      mend: (org) => org.reconfigure('orchestrator', (config) => (config.routes = ROUTES)),
    },
    {
      title: 'orchestrators with different policies',
      seenOn: 'general',
      problem: /the orchestrators have different orgs\.yaml: aggregator vs\. orchestrator/,
      fix: /the same orgs\.yaml\. No restart/,
      cause: ({ mesh }) => writeFile(join(mesh.node('aggregator').dir, 'orgs.yaml'), PARTNER),
      mend: ({ mesh }) => writeFile(join(mesh.node('aggregator').dir, 'orgs.yaml'), '# no partners\norgs: {}'),
    },
  ],
  // A node gets another role.
  { withoutCredentials: true },
);
