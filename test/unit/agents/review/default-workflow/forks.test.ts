import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatIncompleteNotice } from '../../../../../agents/context/markdown/incomplete.ts';
import { loadShareableChange } from '../../../../../agents/repository/diff/shareable-change.ts';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import { MAX_WAITING_FILES } from '../../../../../protocols/work/waiting-files.ts';
import { parseCommands } from '../../../../../roles/policy/commands.ts';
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
const NO_LOCKS = { '.mindmesh.yaml': 'reviews:\n  paths: ["!yarn.lock"]\n' };
const KEY = edit('.env', 'DB_PASSWORD=made-up-7Hq2');
const HUGE: ChangedFile = { path: 'data.csv', status: 'added', additions: 0, deletions: 0, isOmitted: true };
const MOVED: ForgeContent = {
  changed: [{ ...edit('.env'), status: 'renamed', previousPath: 'vendor/a.go' }],
  files: { ...EXCLUDING, '.env': 'DB_PASSWORD=made-up-7Hq2\n' },
};
const HELD: readonly (readonly [name: string, content: ForgeContent, cause: string, path: string])[] = [
  ['an address on another host', ELSEWHERE, 'fork-source', 'yarn.lock'],
  ['such an address in a large lock file', { ...ELSEWHERE, files: {} }, 'fork-source', 'yarn.lock'],
  ['the address of another package', updateTo(TARBALL.replaceAll('tiny', 'other')), 'fork-source', 'yarn.lock'],
  ['a binary file', { changed: [edit('README.md'), addBinary('lib/a.jar')] }, 'fork-binary', 'lib/a.jar'],
  ['only an excluded file', { changed: [edit('vendor/a.go')], files: EXCLUDING }, 'fork-excluded', 'vendor/a.go'],
  ['a masked value', { changed: [KEY] }, 'fork-masked', '.env'],
  ['a masked value in a file that was excluded', MOVED, 'fork-masked', '.env'],
  ['a file without a diff', { changed: [edit('README.md'), HUGE] }, 'fork-large', 'data.csv'],
  ['only a file without a diff', { changed: [HUGE] }, 'fork-large', 'data.csv'],
];
for (const [name, content, cause, path] of HELD) {
  test(`forks / ${name} leaves the review partial until a maintainer decides (W12)`, async () => {
    for (const hasModel of [true, false]) {
      const { incomplete = assert.fail('complete'), prompts } = await review(content, { hasModel });
      assert.deepEqual([incomplete.state, incomplete.cause, incomplete.unread?.paths], ['partial', cause, [path]]);
      const notice = formatIncompleteNotice(incomplete, String);
      assert.ok(notice.includes(`A maintainer must check \`${path}\``), notice);
      assert.match(notice, /comment `\/mindmesh accept [0-9a-f]{32}`$/);
      assert.doesNotMatch(prompts, /content of vendor|made-up/);
    }
  });
}

test('forks / the rule judges an excluded lock file, and none of its text is shown (T17)', async () => {
  const exclude = ({ changed, files }: typeof ELSEWHERE) => review({ changed, files: { ...files, ...NO_LOCKS } });
  const usual = await exclude(updateTo(TARBALL.replace('1.0.0', '1.2.0')));
  assert.deepEqual([usual.incomplete, usual.review?.otherFiles?.ofFork], [undefined, ['yarn.lock']]);
  const foreign = await exclude(ELSEWHERE);
  assert.equal(foreign.incomplete?.cause, 'fork-source');
  assert.doesNotMatch(JSON.stringify([usual, foreign]), /tiny-1|downloads\.example/);
});

test('forks / a member’s masked value passes, and the result names its file', async () => {
  const { incomplete, caveats } = await review({ changed: [KEY, edit('a.js')], pullRequest: INSIDERS['a member'] });
  assert.deepEqual([incomplete, caveats], [undefined, ['Masked values were not read: .env']]);
});

test('forks / a member’s file without a diff is not for a maintainer to accept', async () => {
  const { incomplete } = await review({ changed: [edit('a.js'), HUGE], pullRequest: INSIDERS['a member'] });
  assert.deepEqual([incomplete?.cause, incomplete?.waiting], ['diff', undefined]);
});

test('forks / the code of a file changes with its content, its path and its mode (W14)', async () => {
  const jar = { ...addBinary('a.jar'), blobId: '1'.repeat(40) };
  const versions: ChangedFile[] = [
    jar,
    { ...jar, blobId: '2'.repeat(40) },
    { ...jar, path: 'b.jar' },
    { ...jar, mode: 'executable' },
  ];
  const codes = new Set<string | undefined>();
  for (const file of versions) codes.add((await review({ changed: [file] })).incomplete?.waiting?.[0]?.code);
  assert.equal(codes.size, versions.length);
});

test('forks / one command accepts the most files that may wait, and more need an override', async () => {
  const hold = async (length: number) => {
    const { incomplete } = await review({ changed: Array.from({ length }, (_, index) => addBinary(`${index}.jar`)) });
    return formatIncompleteNotice(incomplete ?? assert.fail('complete'), String);
  };
  const [command] = parseCommands(/`(\/mindmesh accept .*)`/.exec(await hold(MAX_WAITING_FILES))?.[1] ?? '');
  assert.equal(command?.name === 'accept' && command.codes.length, MAX_WAITING_FILES);
  assert.match(await hold(MAX_WAITING_FILES + 1), /and can then override the check/);
});

test('forks / a partner, which skips files by their paths, gets such a change as incomplete', async ({ signal }) => {
  const isCut = async (content: ForgeContent) => {
    const parts = { forge: createForge(content), reviewDefaults: NO_REVIEW_DEFAULTS };
    const change = await loadShareableChange(pullRequestEvent(), parts, signal);
    return change !== undefined && 'files' in change && change.files.cut;
  };
  assert.equal(await isCut(WITH_GENERATED), true);
  assert.equal(await isCut({ changed: [KEY] }), true);
  assert.equal(await isCut({ changed: [edit('README.md'), addBinary('page.png')] }), false);
});
