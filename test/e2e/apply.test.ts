import assert from 'node:assert/strict';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { TokenRole } from '../../protocols/api/access.ts';
import { DEFINITION_LIMITS } from '../../protocols/definitions/definitions.ts';
import { call } from '../support/http.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { testMesh } from './mesh.ts';

const BILLING = '---\r\nwhen:\r\n  paths: [billing/]\r\n---\r\nCheck the rounding: 0,5 € goes up.  ';
const PLACE = { cluster: 'test', region: 'test', preferredPort: 0, runsAppliedSets: true } as const;

describe('an orchestrator and a general that accept its sets', () => {
  let mesh: DevMesh;
  let dir: string;
  let end: (() => Promise<void>) | undefined;
  const tokens = new Map<TokenRole, string>();

  before(async () => {
    ({ mesh, dir, end } = await testMesh({
      nodes: [
        { ...PLACE, name: 'ops', role: 'orchestrator', generals: [] },
        { ...PLACE, name: 'worker', role: 'general', generals: ['security-general'] },
      ],
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    for (const role of ['viewer', 'operator', 'applier'] as const)
      tokens.set(role, (await mesh.client('ops').createToken({ name: role, role })).token);
    await mkdir(join(dir, 'generals'));
    await writeFile(join(dir, 'generals/billing.md'), BILLING);
  });
  after(() => end?.());

  /** Returns the exit code and all output. @param as a token's role on the orchestrator, or the general's socket */
  async function cli(as: TokenRole | 'worker', line: string): Promise<string> {
    const env =
      as === 'worker' ? undefined : { ORCHESTRATOR_API_URL: mesh.url('ops'), MINDMESH_TOKEN: tokens.get(as) ?? '' };
    const terminal = fakeTerminal({ cwd: dir, env });
    const socket = as === 'worker' ? ['--socket', mesh.sockets.worker ?? ''] : [];
    return `exit ${await runCli([...line.split(' '), ...socket], terminal)}\n${terminal.out()}${terminal.err()}`;
  }

  function post(path: string, body: object) {
    const headers = { authorization: `Bearer ${tokens.get('applier')}`, 'content-type': 'application/json' };
    return call(mesh.url('ops') + path, { method: 'POST', headers, body: JSON.stringify(body) });
  }

  it('e2e / apply / a viewer, an operator, a general’s node, a dry run and a bad set change nothing', async () => {
    for (const role of ['viewer', 'operator'] as const)
      assert.match(await cli(role, 'apply generals'), /^exit 4.*requires the role applier/s);
    assert.match(await cli('worker', 'apply generals'), /^exit 4.*worker is not an orchestrator/s);
    assert.match(await cli('viewer', 'apply generals --dry-run'), /^exit 0.*\+ general billing: added.*Dry run/s);
    await writeFile(join(dir, 'generals/typo.md'), '---\nwehn: {}\n---\nText.\n');
    assert.match(await cli('applier', 'apply generals'), /^exit 2.*typo\.md:2/s);
    await rm(join(dir, 'generals/typo.md'));
    const files = [{ name: 'billing.md', text: BILLING + 'word '.repeat(DEFINITION_LIMITS.fileBytes / 5) }];
    assert.equal((await post('/v1/definitions', { files, replaces: null })).json().code, 'definitions-invalid');
    for (const name of ['ops', 'worker']) assert.deepEqual((await mesh.client(name).definitions()).sets, []);
  });

  it('e2e / apply / an applier applies and exports, and can do nothing else', async () => {
    assert.match(
      await cli('applier', 'apply generals --by ada'),
      /^exit 0.*Applied version 1 by ada, by token applier\. It runs on 2 of 2/s,
    );
    assert.match(await cli('viewer', 'generals'), /^billing .* applied, version 1 by ada, by token applier/m);
    assert.match(await cli('worker', 'status'), /definitions +version 1 by ada/);
    assert.match(await cli('worker', 'audit'), /definitions-applied .*"added":\["billing\.md"\]/);
    assert.match(await cli('applier', 'generals export copy'), /^exit 0/);
    assert.equal(await readFile(join(dir, 'copy/billing.md'), 'utf8'), BILLING);
    assert.match(await cli('applier', 'generals export copy'), /^exit 1.*already has billing\.md/s);
    assert.match(await cli('applier', 'apply copy'), /^exit 0.*No changes\. The current set is version 1/s);
    for (const line of ['events', 'status', 'token list', 'ui']) assert.match(await cli('applier', line), /^exit 4/);
    assert.equal((await post('/v1/session', { token: tokens.get('applier') })).json().code, 'role-missing');
  });

  it('e2e / apply / removing the last reviewer needs both flags, and names a node that is down', async () => {
    await mkdir(join(dir, 'empty'));
    assert.match(await cli('applier', 'apply empty'), /^exit 1.*--replace-all.*--remove-reviews.*Nothing was applied/s);
    mesh.child('worker')?.signal('SIGTERM');
    await mesh.waitForExit('worker');
    const output = await cli('applier', 'apply empty --replace-all --remove-reviews');
    assert.match(output, /^exit 0.*worker: the node is down, and catches up.*Applied version 2/s);
  });

  it('e2e / apply / after a restart the node that is down stays listed, and status names a disabled route', async () => {
    mesh.child('ops')?.signal('SIGTERM');
    await mesh.waitForExit('ops');
    mesh.start('ops');
    await waitFor('ops to be ready', async () => (await mesh.status('ops').catch(() => undefined))?.ready);
    await writeFile(join(dir, 'empty/routes.yaml'), 'routes: [{ name: needs-attention, enabled: false }]\n');
    assert.match(await cli('applier', 'apply empty'), /^exit 1.*alerts may no longer be investigated/s);
    assert.match(
      await cli('applier', 'apply empty --remove-reviews'),
      /^exit 0.*worker: the node is down.*1 of 2 nodes/s,
    );
    assert.match(await cli('viewer', 'status'), /definitions +version 3 .*disables the built-in route/);
  });
});
