import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { runCli } from '../../../../../../daemon/commands/cli/cli.ts';
import { renderDiff } from '../../../../../../daemon/commands/cli/commands/definitions/diff.ts';
import { PLAIN } from '../../../../../../daemon/commands/cli/output/paint.ts';
import { type OperatorApi, operatorRoutes } from '../../../../../../daemon/web/http/routes/operator.ts';
import type { DefinitionsView, NodeRollout } from '../../../../../../protocols/api/definitions.ts';
import { peerNamed } from '../../../../../fakes/cards.ts';
import { operatorApi } from '../../../../../fakes/http-apis.ts';
import { BEARER, serveRoutes } from '../../../../../support/http-servers.ts';
import { fakeTerminal } from '../fake-terminal.ts';

const SLOW: NodeRollout = {
  peer: peerNamed('slow'),
  name: 'slow',
  cluster: 'eu',
  roles: ['general'],
  state: 'pending',
  issues: [],
};

/** @param api undefined for a daemon without these routes */
async function prepare(t: TestContext, api?: Partial<OperatorApi>) {
  const cwd = await mkdtemp(join(tmpdir(), 'mindmesh-apply-'));
  t.after(() => rm(cwd, { recursive: true, force: true }));
  await writeFile(join(cwd, 'security.md'), 'Tokens live in the vault.\n');
  const { url } = await serveRoutes(t, {
    routes: api ? [operatorRoutes({ ...operatorApi(), ...api }, 'unmasked')] : [],
  });
  const env = { ORCHESTRATOR_API_URL: url, MINDMESH_TOKEN: BEARER.authorization.replace('Bearer ', '') };
  return fakeTerminal({ cwd, env });
}

async function pendingView(): Promise<DefinitionsView> {
  return { ...(await operatorApi().definitions()), nodes: [SLOW], isComplete: false };
}

test('cli / apply / a node that does not confirm in time is named, and the exit code is 6', async (t) => {
  const terminal = await prepare(t, { definitions: pendingView });
  assert.equal(await runCli(['apply', '.', '--wait', '0'], terminal), 6);
  assert.match(
    terminal.out(),
    /slow: the node has not confirmed the set.*Applied version 1 by .* It runs on 0 of 1 node\./s,
  );
});

test('cli / apply / Ctrl-C says whether the set was written', async (t) => {
  const waiting = await prepare(t, {
    definitions: () => {
      waiting.interrupt();
      return pendingView();
    },
  });
  assert.equal(await runCli(['apply', '.'], waiting), 130);
  assert.match(waiting.out(), /Applied version 1/);
  const planning = await prepare(t, {
    planDefinitions: (request) => {
      planning.interrupt();
      return operatorApi().planDefinitions(request);
    },
    applyDefinitions: () => assert.fail('written after Ctrl-C'),
  });
  assert.equal(await runCli(['apply', '.'], planning), 130);
  assert.match(planning.err(), /Nothing was applied/);
});

test('cli / apply / fails if another set replaces it while it waits', async (t) => {
  const current = { id: 'b'.repeat(32), version: 2, by: 'bob', at: 0 };
  const terminal = await prepare(t, { definitions: async () => ({ ...(await pendingView()), current }) });
  assert.equal(await runCli(['apply', '.'], terminal), 1);
  assert.match(terminal.err(), /version 2 by bob.*Version 1 was applied, but is no longer current/s);
});

test('cli / generals export / writes nothing if a name is not that of a definition', async (t) => {
  const files = ['a.md', 'sub/b.md'].map((name) => ({ name, text: '' }));
  const terminal = await prepare(t, {
    exportDefinitions: async () => ({ ...(await operatorApi().exportDefinitions({})), files }),
  });
  assert.equal(await runCli(['generals', 'export', 'copy'], terminal), 1);
  assert.deepEqual(await readdir(terminal.cwd), ['security.md']);
});

test('cli / apply / a diff shows changed lines with their context, and no control characters', () => {
  const lines = Array.from({ length: 12 }, (_, i) => `line ${i + 1}`);
  const after = lines.with(3, 'fourth\u001b[2J').toSpliced(10, 1).join('\n');
  const expected = [
    ...['a.md', '@ line 2', '  line 2', '  line 3', '- line 4', '+ fourth\ufffd[2J', '  line 5', '  line 6'],
    ...['@ line 9', '  line 9', '  line 10', '- line 11', '  line 12', ''],
  ];
  assert.deepEqual(renderDiff({ name: 'a.md', before: lines.join('\n'), after }, PLAIN).split('\n'), expected);
  assert.match(renderDiff({ name: 'a.md', before: 'a\r\n', after: 'a\n' }, PLAIN), /only line endings/);
});

test('cli / apply / a dry run prints the tasks of a schedule, digests and notes', async (t) => {
  const added = { automations: [{ general: 'bump', tasks: 0, digest: 'c0ffee' }], notes: [{ problem: 'p', fix: 'f' }] };
  const terminal = await prepare(t, {
    planDefinitions: async (request) => ({ ...(await operatorApi().planDefinitions(request)), ...added }),
  });
  assert.equal(await runCli(['apply', '.', '--dry-run'], terminal), 0);
  assert.match(terminal.out(), /starts 0 tasks each time.*bump: digest c0ffee\n.*approvals\.waive.*note: p/s);
});
