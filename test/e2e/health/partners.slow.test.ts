import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { waitFor } from '../../support/wait-for.ts';
import { OrgNode } from '../org-node.ts';
import type { Org } from './org.ts';
import { testFaults } from './table.ts';

const manual = await readFile(new URL('../../../docs/organisations.md', import.meta.url), 'utf8');
const [ofAcme = '', , ofGlobex = ''] = [...manual.matchAll(/```yaml\n(.+?)```/gs)].map(([, text]) => text);

const globex = await OrgNode.create({ after }, 'partner', { node: { org: 'globex' } });
let policy = '';
const policyFile = ({ mesh }: Org) => join(mesh.node('orchestrator').dir, 'orgs.yaml');

testFaults(
  'faults of partners',
  [
    {
      title: 'a partner with another network, and then the example of the manual',
      seenOn: 'general',
      problem: /the partner globex is not connected: .*not for globex/,
      fix: /Set network: mindmesh for globex/,
      cause: async (org) => {
        const own = JSON.parse((await org.mindmesh('orchestrator', 'org', 'init', 'acme', '-o', 'json')).stdout);
        const other = JSON.parse(await globex.text('org', 'init', 'globex', '-o', 'json'));
        await globex.write('orgs.yaml', ofGlobex.replace('KEY', own.key));
        await globex.start();
        policy = ofAcme
          .replace('KEY', other.key)
          .replace(/mesh\.globex\.example:\d+/, `127.0.0.1:${globex.ports.border}`);
        await writeFile(policyFile(org), policy.replace(/network: .*/, 'network: globex'));
        await waitFor(
          'the partner knows as much as it can',
          async () => {
            assert.match(await globex.text('doctor'), /partner acme .*rejects the credential of this node/);
            return true;
          },
          60_000,
        );
        assert.match(await globex.text('doctor'), /clock .*may differ from that of acme/);
      },
      mend: async (org) => {
        await writeFile(policyFile(org), policy);
        await waitFor(
          'they connect',
          async () => /partner acme +ok +connected/.test(await globex.text('doctor')),
          60_000,
        );
      },
    },
  ],
  // The test creates the keys, as the manual does.
  {
    withoutCredentials: true,
    overrides: { node: { org: 'acme' }, border: { host: '127.0.0.1', port: await pickPort() } },
  },
);
