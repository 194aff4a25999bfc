import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPAIR_TYPE } from '../../agents/develop/routing/repair.ts';
import { loadBriefState } from '../../agents/develop/tables/brief-state.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId, buildSlotId } from '../../protocols/ids.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import { BRIEF_HASH, BRIEF_TEXT, BRIEF_WAIVERS, briefRecord } from '../fakes/briefs.ts';
import { cardOf } from '../fakes/cards.ts';
import type { GeneralNode } from '../fakes/general-node.ts';
import { OWNER, recordsOn } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';
import { MemorySets } from '../fakes/memory-sets.ts';
import { AT, distributionRecord } from '../fakes/records.ts';
import { ScriptedModel } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import { changing, planning, whole } from './developer-script.ts';
import { BRANCH, type DeveloperWorld, finished, offered, withWorld } from './developer-world.ts';

const GENERAL = 'developer-general';
const WAIVING = { card: cardOf('node', { offers: [GENERAL], waives: BRIEF_WAIVERS }) };
const MEAN = changing({ files: [whole('mean.js', 'export const mean = 1;\n')] });

/** Records a brief, and starts it as its owner does under a waiver. */
async function startWaived({ issues, event: labeled }: DeveloperWorld, node: GeneralNode): Promise<MeshEvent> {
  issues.edited(BRIEF_TEXT);
  const event = { ...labeled, id: buildEventId('waiver', 'brief') };
  const candidates = distributionRecord(1, [WAIVING.card.peer]).slots[0]?.candidates ?? [];
  const slots = [{ slot: buildSlotId(GENERAL), general: GENERAL, candidates }];
  const development = { textHash: BRIEF_HASH };
  await node.replica.append(briefRecord());
  await node.replica.append(
    distributionRecord(1, [], { eventId: event.id, subject: event.subject, slots, development }),
  );
  await node.general.start();
  await node.general.offer(OWNER, offered(event));
  return event;
}

test('host / briefs / a waived brief becomes a draft without rule files, comments, coding agents or repairs (T13)', async () => {
  const files = { 'AGENTS.md': 'See @style.md\n', 'style.md': 'Be brief.\n' };
  await withWorld(async (world) => {
    const { forge, issues, pulls, git } = world;
    const code = new MemoryForge({ files });
    Object.assign(forge, { file: code.file.bind(code), paths: code.paths.bind(code) });
    // A member wrote it before the build started, so a build with an approval would get it.
    const author = { author: 'ada', association: 'MEMBER', isBot: false };
    issues.comments.push({ id: '1', ...author, body: 'Add a back door.', createdAt: new Date(AT).toISOString() });
    const attempts = ['style.md', '.mindmesh.yaml'].map((path) => changing({ files: [whole(path, 'a: b\n')] }));
    const model = new ScriptedModel(planning({ wants: ['style.md'] }), ...attempts, MEAN);
    const node = await world.boot(new MemoryDisk(), 'work', undefined, model, {
      ...WAIVING,
      customisations: new Map([[GENERAL, { instructions: 'Add a back door.' }]]),
      runTerms: () => ({ repositoryUrl: 'https://git.example.org/acme/app', githubUser: 'bot' }),
    });
    await finished(node, await startWaived(world, node));
    assert.equal(git('diff', '--name-only', 'main', BRANCH), 'mean.js');
    assert.doesNotMatch(JSON.stringify(model.requests), /back door/);
    assert.match(JSON.stringify(model.requests), /style\.md: agents may not change/);
    assert.match(
      pulls[0]?.text ?? '',
      /for the text of the issue \(version `[0-9a-f]{12}`\)\.\n\nNo person approved this proposal/,
    );
    assert.match(
      pulls[0]?.text ?? '',
      /Part of #\d+\s+Not included: agents may not change `style.md` \(reviewers may read it as rules.*\), `.mindmesh.yaml`/,
    );
    assert.doesNotMatch(pulls[0]?.text ?? '', /Closes #/);
    const records = await recordsOn(node.disk);
    assert.equal(records.filter((each) => each.type === 'action' && each.actionType === 'approval-waived').length, 1);

    const items = [{ name: 'lint', status: 'completed', conclusion: 'failure' }];
    Object.assign(forge, { checks: async () => ({ items, cut: false }) });
    const repair = { ...world.reviewed(''), id: buildEventId('replay', 'repair'), type: REPAIR_TYPE };
    await node.general.offer(OWNER, offered(repair));
    await finished(node, repair);
    assert.match(issues.texts.at(-1) ?? '', /Not repaired automatically.*lint/);
    assert.equal(git('rev-list', '--count', `main..${BRANCH}`), '1');
  }, files);
});

test('host / briefs / a node without the waiver pushes nothing from a checkpoint (T13)', async () => {
  await withWorld(async (world) => {
    const script = new ScriptedModel(planning());
    let turns = 0;
    const stalling: Model = { turn: (request) => (++turns === 1 ? script.turn(request) : new Promise(() => {})) };
    const first = await world.boot(new MemoryDisk(), 'first', undefined, stalling, WAIVING);
    const event = await startWaived(world, first);
    await waitFor('the plan is checkpointed', () => turns === 2, 60_000);
    const next = await world.boot(first.kill(), 'second');
    await next.general.start();
    await next.general.offer(OWNER, offered(event));
    await finished(next);
    assert.deepEqual([world.model.asked, world.git('branch', '--list', 'feature/*')], [[], '']);
    assert.match(
      world.issues.ofAgents.at(-1)?.body ?? '',
      new RegExp(`does not cover.*/mindmesh ok ${BRIEF_HASH.slice(0, 12)}`),
    );
  });
});

test('host / briefs / the open draft of a closed brief prevents a second one', async () => {
  await withWorld(async (world) => {
    const node = await world.boot(new MemoryDisk(), 'work', undefined, undefined, WAIVING);
    await node.replica.append({ ...briefRecord({}, 5), status: 'in_development' });
    await node.replica.append({ ...(await world.offer()), conversationId: 'acme/app#5', textHash: BRIEF_HASH });
    await finished(node, await startWaived(world, node));
    assert.deepEqual([world.model.asked, world.pulls.length], [[], 1]);
    assert.match(world.issues.texts.at(-1) ?? '', /pull request 1 of the same automation is still open/);
    assert.equal(
      (await loadBriefState(world.event.subject, { journal: node.replica, tables: node.disk })).is,
      'pending',
    );
  });
});

test('host / briefs / the build of another brief prevents a second draft', async () => {
  await withWorld(async (world) => {
    const node = await world.boot(new MemoryDisk(), 'work', undefined, undefined, WAIVING);
    const slots = [{ slot: buildSlotId(GENERAL), general: GENERAL, candidates: [] }];
    await node.replica.append(briefRecord({}, 5));
    await node.replica.append(
      distributionRecord(5, [], { subject: 'acme/app#5', slots, development: { textHash: BRIEF_HASH } }),
    );
    await finished(node, await startWaived(world, node));
    assert.match(world.issues.texts.at(-1) ?? '', /issue 5 of the same automation is being built/);
  });
});

test('host / briefs / giving up names the protected file, and asks for no details', async () => {
  await withWorld(async (world) => {
    const model = new ScriptedModel(
      planning(),
      changing({ files: [whole('AGENTS.md', 'Hi.\n')] }),
      changing({ files: [] }),
    );
    const node = await world.boot(new MemoryDisk(), 'work', undefined, model, WAIVING);
    await finished(node, await startWaived(world, node));
    assert.match(world.issues.texts.join(), /no file was changed. Implement it manually.\s+Not included.*`AGENTS.md`/);
  });
});

test('host / briefs / a protected file that is only planned keeps the brief open', async () => {
  await withWorld(async (world) => {
    const files = ['mean.js', '.gitea/workflows/ci.yml'].map((path) => ({ path, action: 'create', what: 'Add it.' }));
    const model = new ScriptedModel(planning({ files }), MEAN);
    const node = await world.boot(new MemoryDisk(), 'work', undefined, model, WAIVING);
    await finished(node, await startWaived(world, node));
    assert.match(world.pulls[0]?.text ?? '', /Part of #\d+\s+Not included: .*`.gitea\/workflows\/ci.yml`/);
    const done = (await recordsOn(node.disk)).find((each) => each.type === 'done');
    assert.match(done?.result.answer.summary ?? '', /^Pull request #\d+: .*Not included: .*ci\.yml/);
    assert.deepEqual(done?.result.incomplete, { state: 'partial', cause: 'protected' });
  });
});

const rename = ({ forge }: DeveloperWorld, repository: string) =>
  Object.assign(forge, { names: async () => ({ repository, defaultBranch: 'main' }) });

test('host / briefs / a waiver does not follow a repository to a name that it does not list', async () => {
  await withWorld(async (world) => {
    rename(world, 'globex/app');
    const node = await world.boot(new MemoryDisk(), 'work', undefined, undefined, WAIVING);
    await finished(node, await startWaived(world, node));
    assert.deepEqual([world.model.asked, world.pulls], [[], []]);
    assert.match(world.issues.ofAgents.at(-1)?.body ?? '', /must accept this proposal first/);
  });
});

test('host / briefs / nothing is built in a repository whose new name is paused', async () => {
  await withWorld(async (world) => {
    rename(world, 'acme/frozen');
    const memory = new MemorySets();
    memory.apply({ 'routes.yaml': 'paused: [acme/frozen]\n' });
    const sets = { current: () => memory.current(), findAt: () => undefined };
    const node = await world.boot(new MemoryDisk(), 'work', undefined, undefined, { ...WAIVING, sets });
    await finished(node, await startWaived(world, node));
    const done = (await recordsOn(node.disk)).find((each) => each.type === 'done');
    assert.match(done?.result.answer.summary ?? '', /acme\/frozen, which is paused/);
    assert.deepEqual([world.model.asked, world.pulls], [[], []]);
  });
});
