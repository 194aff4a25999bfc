import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findPushObstacle } from '../../../../../../agents/develop/developer/fix/obstacles.ts';
import { loadTemplates } from '../../../../../../daemon/adapters/templates/templates.ts';
import type { Permission } from '../../../../../../protocols/repositories/permission.ts';
import type { ForgePullRequest } from '../../../../../../roles/ports/forge/forge.ts';
import { defaultParts } from '../../../../../fakes/agent-parts.ts';
import { issueEvent } from '../../../../../fakes/events.ts';
import { MemoryJournal } from '../../../../../fakes/journal.ts';
import { countingMeter, manualRuntime } from '../../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../../fakes/memory-disk.ts';
import { MemoryForge } from '../../../../../fakes/memory-forge.ts';

const repository = 'acme/app';
const HEAD = { ref: 'topic', sha: 'a'.repeat(40), repository };

const CASES: readonly (readonly [id: string, Partial<ForgePullRequest>, Permission | undefined, RegExp])[] = [
  ['a member’s fork', { head: { ...HEAD, repository: 'ada/app' } }, 'write', /fork/],
  ['a deleted fork', { head: { ref: 'topic', sha: HEAD.sha } }, 'write', /fork/],
  ['a bot', { author: 'dependabot[bot]' }, 'write', /a bot/],
  ['the account of the mesh', { author: 'mesh-bot' }, 'write', /a bot/],
  ['a member who may only read', {}, 'read', /no write permission/],
  ['a member whom the forge does not know', {}, undefined, /does not confirm/],
  ['the default branch', { head: { ...HEAD, ref: 'main' } }, 'write', /default branch/],
  ['a private member: nothing', { association: 'NONE' }, 'write', /^$/],
];

for (const [id, fields, permission, obstacle] of CASES) {
  test(`developer / fix / finds what keeps it from pushing for ${id}`, async () => {
    const { signal } = new AbortController();
    const forge = Object.assign(new MemoryForge(), { permission: async () => permission });
    const known = await forge.pullRequest({ repository, number: 1 });
    const pull = { ...known, repository, author: 'ada', association: 'MEMBER', head: HEAD, ...fields };
    const event = issueEvent();
    const parts = {
      forge,
      effects: { serves: () => true, perform: () => assert.fail('nothing is written') },
      approvers: { isOwn: (login: string) => login === 'mesh-bot' },
      templates: loadTemplates(),
      journal: new MemoryJournal(),
      tables: new MemoryDisk(),
      runtime: manualRuntime(),
      meter: countingMeter(),
    };
    const work = { event: { ...event, data: { ...event.data, defaultBranch: 'main' } }, signal };
    assert.match((await findPushObstacle(pull, work, { ...defaultParts(), ...parts })) ?? '', obstacle);
  });
}
