import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadConfig } from '../../../../daemon/node/config/load.ts';
import { composeNode } from '../../../../daemon/node/node.ts';
import { hasCode } from '../../../../protocols/errors.ts';
import { globexWith } from '../../roles/policy/orgs/policies.ts';
import { temporaryFolder } from '../commands/cli/operator-server.ts';

test('node / policy / one whose tests fail ends the start, before anything is opened', async (t) => {
  const cwd = await temporaryFolder(t);
  const failing =
    'tests: { share: { org: globex, kind: pr_created, repository: acme/app, general: qa }, expect: deny }';
  await writeFile(join(cwd, 'orgs.yaml'), `${globexWith('share: [{}]')}\n${failing}`);
  const loaded = await loadConfig({ cwd, env: { MINDMESH_DATA_DIR: join(cwd, 'data') } });
  await assert.rejects(composeNode(loaded, '1.0.0'), (error) => hasCode(error, 'policy-invalid'));
  assert.equal(existsSync(join(cwd, 'data')), false);
});
