// The linter of the examples, with the real Ruff, reviews changes to a file that has warnings already.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { API, Shop } from '../journeys/shop.ts';
import { pythonWithAgents } from './python.ts';

const EXAMPLES = join(import.meta.dirname, '../../../examples/services');
const PATH = 'src/legacy.py';
const LEGACY = 'import os\nimport sys\nprint("redy")\n';

const python = await pythonWithAgents();
const shop = await Shop.open('admin');
const { terminal, alice } = shop;

function commit(text: string, fields: object = {}): Promise<{ commit: { sha: string } }> {
  const files = [{ operation: 'upload', path: PATH, content: btoa(text) }];
  return alice.request(`POST ${API}/contents`, { files, message: 'Change the greeting', ...fields });
}

/** Opens a pull request that replaces the last line, and waits for its check. */
async function propose(head: string, line: string) {
  const { sha } = (await commit(LEGACY.replace('print("redy")', line), { new_branch: head })).commit;
  const { number } = await alice.request<{ number: number }>(`POST ${API}/pulls`, { head, base: 'main', title: head });
  const status = await terminal.until('the check to end', async () => {
    const { statuses } = await alice.request<{ statuses: { context: string; status: string }[] | null }>(
      `GET ${API}/commits/${sha}/status`,
    );
    return statuses?.find((each) => each.context === 'mindmesh' && each.status !== 'pending')?.status;
  });
  return { number, status };
}

test('services / linter / old warnings pass a clean change of one line, and a new warning fails on its line', async () => {
  await commit(LEGACY);
  const port = await pickPort();
  await shop.initWithService('linter', port);
  terminal.start(`PORT=${port} PATH='${dirname(python)}':$PATH python '${EXAMPLES}/linter.py'`);
  await terminal.run();
  terminal.write('generals/linter.md', readFileSync(join(EXAMPLES, 'linter.md'), 'utf8'));
  await terminal.type('mindmesh apply generals');

  const clean = await propose('clean', 'print("ready")');
  const broken = await propose('broken', 'print(ready)');
  assert.deepEqual([clean.status, broken.status], ['success', 'failure']);
  const remarks = await terminal.until('the remark', async () => {
    const all = await shop.listLineComments(broken.number);
    return all.length > 0 ? all : undefined;
  });
  assert.deepEqual(
    remarks.map(({ path, position, body }) => `${path}:${position} ${/but unused|Undefined name/.exec(body)}`),
    [`${PATH}:3 Undefined name`],
  );
  assert.deepEqual(await shop.listLineComments(clean.number), []);
});
