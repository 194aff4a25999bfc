import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Core } from '../../../../../daemon/node/core.ts';
import { buildApprovalPolicy } from '../../../../../daemon/node/forges/approvers.ts';
import type { Member } from '../../../../../roles/ports/mesh/roster.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { silentLogger } from '../../../../fakes/runtime-lite.ts';
import { configOf } from '../config/loading.ts';

const NEW = memberOf('new', { answersQuestions: true });

/** The node is an App at GitHub, has a token for one Gitea and none for another. */
async function loadPolicy(members: readonly Member[], ownLogin = async () => 'mesh[bot]', monotonic = () => 0) {
  const { config } = await configOf({ yaml: 'approvals: {never: [renovate]}\n' });
  const as = (login: string) => ({ client: { ownLogin: async () => login } });
  const others = new Map<string, object>([
    ['git.example.com', as('Mesh.Bot')],
    ['tea.local', {}],
  ]);
  const core = {
    card: NEW.presence.card,
    orgSettings: { current: config },
    roster: { members: () => members },
    platform: { github: { client: { ownLogin } }, others },
    runtime: { monotonic, log: silentLogger },
  };
  const policy = buildApprovalPolicy(config, core as unknown as Core);
  await nextTurn();
  return policy;
}

async function listAskable(members: readonly Member[], accounts: readonly string[]) {
  const { isAskable } = await loadPolicy(members);
  return accounts.map((account) => isAskable?.(account));
}

test('node / approvers / only the mesh’s account at that forge can be asked by a mention', async () => {
  const accounts = ['mesh', 'git.example.com/mesh.bot', 'git.example.com/mesh', 'renovate', 'tea.local/anybody'];
  assert.deepEqual(await listAskable([NEW], accounts), [true, true, false, false, undefined]);
});

test('node / approvers / an ignored account is not the node’s own', async () => {
  const { isSelf } = await loadPolicy([NEW]);
  const accounts = ['Mesh[bot]', 'git.example.com/mesh.bot', 'renovate', 'tea.local/renovate'];
  assert.deepEqual(
    accounts.map((account) => isSelf?.(account)),
    [true, true, false, undefined],
  );
});

test('node / approvers / no account is the node’s own while its login is unknown, and the lookup is repeated', async () => {
  let now = 0;
  const ownLogin = async () => (now === 0 ? Promise.reject(new Error('down')) : 'mesh[bot]');
  const { isSelf } = await loadPolicy([NEW], ownLogin, () => now);
  now = 60_000;
  assert.deepEqual([isSelf?.('renovate'), isSelf?.('mesh[bot]')], [false, false]);
  await nextTurn();
  assert.equal(isSelf?.('mesh[bot]'), true);
});
