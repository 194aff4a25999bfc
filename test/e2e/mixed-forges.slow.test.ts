import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { waitFor } from '../support/wait-for.ts';
import { globexWith } from '../unit/roles/policy/orgs/policies.ts';
import { OrgNode } from './org-node.ts';

const WARNING = /acme\/sdk-\*, which matches nothing/;
const EXPLAIN = 'policy explain share --org globex --general security --repository acme/sdk-js'.split(' ');

test('e2e / names / a name on GitHub gets no warning once any node has used GitHub', async (t) => {
  const url = `http://127.0.0.1:${await pickPort()}`;
  const token = { file: 'hook-secret' };
  const tea = await OrgNode.create(t, 'tea', { gitea: { url, token }, github: { baseUrl: url } });
  const hub = await OrgNode.create(t, 'hub', {
    github: { baseUrl: url, token },
    mesh: { join: [`127.0.0.1:${tea.ports.mesh}`] },
  });
  for (const node of [tea, hub]) await node.write(token.file, 'made-up-0123456789');
  await tea.write('orgs.yaml', globexWith('share: [{ repositories: acme/sdk-* }]'));
  const listWarned = async () => {
    const printed = [await tea.cli('status'), await tea.cli('policy', 'test'), await tea.cli('config', 'validate')];
    return printed.map(({ text }) => WARNING.test(text.replaceAll(/\s+/g, ' ')));
  };

  await tea.start();
  assert.deepEqual(await listWarned(), [true, true, true]);
  assert.match(await tea.text(...EXPLAIN), /^denied/);

  await hub.start();
  await waitFor('the warnings to end', async () => !(await listWarned()).includes(true), 60_000);
  await hub.stop();
  await tea.stop();
  await tea.start();
  assert.deepEqual(await listWarned(), [false, false, false]);
  assert.match(await tea.text(...EXPLAIN), /^allowed for acme\/sdk-js /);
});
