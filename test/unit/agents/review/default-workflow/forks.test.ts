import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatIncompleteNotice } from '../../../../../agents/context/markdown/incomplete.ts';
import { loadShareableChange } from '../../../../../agents/repository/diff/shareable-change.ts';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, recordsOn, storyOn, until } from '../../../../fakes/general-node.ts';
import { type ForgeContent, MemoryForge } from '../../../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel } from '../../../../fakes/scripted-model.ts';

const { manifests, templates } = await loadGenerals({});
const REVIEWER = 'code-review-general';
const HEAD = { ref: 'work', sha: 'b'.repeat(40) };
const OUTSIDER = { author: 'carol', association: 'NONE', head: { ...HEAD, repository: 'carol/app' } };
const TARBALL = 'https://registry.npmjs.org/tiny/-/tiny-1.0.0.tgz';

function edit(path: string, line = `content of ${path}`): ChangedFile {
  return { path, status: 'modified', additions: 1, deletions: 1, patch: `@@ -1 +1 @@\n-before\n+${line}` };
}

function addBinary(path: string): ChangedFile {
  return { path, status: 'added', additions: 0, deletions: 0, isBinary: true };
}

/** Returns a change that updates one dependency to an address. */
function updateTo(address: string) {
  const lines = (url: string) => ['tiny@^1.0.0:', `  resolved "${url}"`];
  const patch = `@@ -1,2 +1,2 @@\n ${lines('')[0]}\n-${lines(TARBALL)[1]}\n+${lines(address)[1]}`;
  const changed = [edit('package.json'), { ...edit('yarn.lock'), patch }];
  return { changed, files: { 'package.json': '{}', 'yarn.lock': `${lines(address).join('\n')}\n` } };
}

function createForge(content: ForgeContent): MemoryForge {
  return new MemoryForge({ permission: 'read', pullRequest: OUTSIDER, ...content });
}

async function review(content: ForgeContent, { hasModel = true } = {}) {
  const model = new ScriptedModel({ ...ANSWER, findings: [] });
  const card = cardOf('node', { offers: [REVIEWER] });
  const forge = createForge(content);
  const node = await bootGeneral({ card, manifests, templates, forge, model: hasModel ? model : undefined });
  await node.general.start();
  const event = pullRequestEvent({ head: OUTSIDER.head });
  const task = { event, eventId: event.id, subject: event.subject, general: REVIEWER, slot: buildSlotId(REVIEWER) };
  void node.general.offer(OWNER, offerOf(task));
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  const [result] = (await recordsOn(node.disk)).flatMap((record) => (record.type === 'done' ? record.result : []));
  return { ...(result ?? assert.fail('no result')), prompts: JSON.stringify(model.requests) };
}

const GENERATED = ['dist/index.js', 'vendor/a/b.go', 'generated/api.ts', 'flake.lock', 'marked.ts'];
const WITH_GENERATED = {
  changed: ['README.md', ...GENERATED].map((path) => edit(path)),
  files: { '.gitattributes': 'marked.ts linguist-generated\n' },
};

test('forks / a model reads the generated, vendored and marked files of an outsider (W12)', async () => {
  const { prompts, incomplete } = await review(WITH_GENERATED);
  for (const path of GENERATED) assert.ok(prompts.includes(`content of ${path}`), path);
  assert.equal(incomplete, undefined);
});

const OWN_HEAD = { ...HEAD, repository: 'acme/app' };
const INSIDERS = {
  'a member': { head: OWN_HEAD },
  'a member with a fork': { ...OUTSIDER, association: 'MEMBER' },
  Dependabot: { author: 'dependabot[bot]', association: 'NONE', head: OWN_HEAD },
};
for (const [name, pullRequest] of Object.entries(INSIDERS)) {
  test(`forks / for ${name}, such files are skipped and hold nothing`, async () => {
    const changed = [...WITH_GENERATED.changed, ...updateTo('https://downloads.example/a').changed, addBinary('a.jar')];
    const { prompts, incomplete, review: note } = await review({ ...WITH_GENERATED, changed, pullRequest });
    assert.equal(note?.otherFiles?.ofFork, undefined);
    assert.doesNotMatch(prompts, /content of (dist|vendor|generated|flake|marked)|downloads\.example/);
    assert.equal(incomplete, undefined);
  });
}

test('forks / a member’s pull request from the fork of somebody else is read whole', async () => {
  const pullRequest = { ...OUTSIDER, author: 'octocat', association: 'MEMBER' };
  assert.match((await review({ ...WITH_GENERATED, pullRequest })).prompts, /content of dist/);
});

test('forks / an ordinary update and a screenshot pass without a model reading them, and are named', async () => {
  const { changed, files } = updateTo(TARBALL.replace('1.0.0', '1.2.0'));
  const {
    prompts,
    incomplete,
    skipped,
    review: note,
  } = await review({ files, changed: [...changed, addBinary('docs/page.png')] });
  assert.deepEqual(note?.otherFiles?.ofFork, ['yarn.lock', 'docs/page.png']);
  assert.deepEqual([incomplete, skipped], [undefined, ['yarn.lock', 'docs/page.png']]);
  assert.doesNotMatch(prompts, /tiny-1\.2\.0/);
});

test('forks / the result names 10 images, excluded ones too, and counts all', async () => {
  const paths = Array.from({ length: 12 }, (_, index) => `${index}.png`);
  const files = { '.mindmesh.yaml': 'reviews: { paths: ["!0.png"] }\n' };
  const { incomplete, review: note } = await review({ files, changed: paths.map(addBinary) });
  assert.equal(incomplete, undefined);
  assert.deepEqual(note?.otherFiles, { excluded: 1, skipped: 11, of: 12, ofFork: paths.slice(0, 10) });
});

test('forks / the model reads a lock file that is too large for the rule', async () => {
  const { prompts, incomplete } = await review({ ...updateTo(TARBALL.replace('1.0.0', '1.2.0')), files: {} });
  assert.match(prompts, /tiny-1\.2\.0/);
  assert.equal(incomplete, undefined);
});

const ELSEWHERE = updateTo(TARBALL.replace('registry.npmjs.org', 'downloads.example'));
const EXCLUDING = { '.mindmesh.yaml': 'reviews:\n  paths: ["!vendor/**"]\n' };
const HELD: readonly (readonly [name: string, content: ForgeContent, cause: string, path: string])[] = [
  ['an address on another host', ELSEWHERE, 'fork-source', 'yarn.lock'],
  ['such an address in a large lock file', { ...ELSEWHERE, files: {} }, 'fork-source', 'yarn.lock'],
  ['the address of another package', updateTo(TARBALL.replaceAll('tiny', 'other')), 'fork-source', 'yarn.lock'],
  ['a binary file', { changed: [edit('README.md'), addBinary('lib/a.jar')] }, 'fork-binary', 'lib/a.jar'],
  ['only an excluded file', { changed: [edit('vendor/a.go')], files: EXCLUDING }, 'fork-excluded', 'vendor/a.go'],
];
for (const [name, content, cause, path] of HELD) {
  test(`forks / ${name} leaves the review partial until a maintainer decides (W12)`, async () => {
    for (const hasModel of [true, false]) {
      const { incomplete = assert.fail('complete'), prompts } = await review(content, { hasModel });
      assert.deepEqual([incomplete.state, incomplete.cause, incomplete.unread?.paths], ['partial', cause, [path]]);
      assert.match(formatIncompleteNotice(incomplete, String), /A maintainer must check these files/);
      assert.doesNotMatch(prompts, /content of vendor/);
    }
  });
}

test('forks / a partner, which skips files by their paths, gets such a change as incomplete', async ({ signal }) => {
  const isCut = async (content: ForgeContent) => {
    const parts = { forge: createForge(content), reviewDefaults: NO_REVIEW_DEFAULTS };
    const change = await loadShareableChange(pullRequestEvent(), parts, signal);
    return change !== undefined && 'files' in change && change.files.cut;
  };
  assert.equal(await isCut(WITH_GENERATED), true);
  assert.equal(await isCut({ changed: [edit('README.md'), addBinary('page.png')] }), false);
});
