import assert from 'node:assert/strict';
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isJournal } from '../../../daemon/adapters/store/files/names.ts';
import { nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';
import { STORE_DIR } from '../../../daemon/node/core.ts';
import type { Org } from './org.ts';
import { testFaults } from './table.ts';

const readiness = async ({ mesh }: Org) => (await fetch(`${mesh.url('general')}/readyz`)).status;

testFaults('faults of the store', [
  {
    title: 'wrong bytes in the store of a running node',
    seenOn: 'orchestrator',
    problem: /the store is damaged.*\.log/,
    fix: /Stop the node, run `mindmesh check --repair` on it, and start it/,
    cause: async ({ mesh }) => {
      const store = join(nodeFilePaths(mesh.node('general').dir).data, STORE_DIR);
      await using journal = await open(join(store, (await readdir(store)).find(isJournal) ?? assert.fail()), 'r+');
      await journal.write('sixteen bad bytes', Math.floor((await journal.stat()).size / 2));
    },
    mend: async (org) => {
      assert.equal(await readiness(org), 503);
      assert.match((await org.mindmesh('general', 'backup', join(org.dir, 'backup.gz'))).stderr, /is damaged/);
      await org.stop('general');
      const { code, stdout, stderr } = await org.mindmesh('general', 'check', '--repair');
      assert.equal(code, 0, stdout + stderr);
      org.mesh.start('general');
      await org.mesh.waitUntilReady();
      assert.equal(await readiness(org), 200);
    },
  },
]);
