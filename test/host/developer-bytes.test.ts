import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { type Said, ScriptedModel } from '../fakes/scripted-model.ts';
import { PullStory } from './developer-pull-story.ts';
import { changing, developWith, planning, whole } from './developer-script.ts';
import { BRANCH, type DeveloperWorld, withWorld } from './developer-world.ts';

type Call = readonly [name: string, args: object];
const calling = (calls: readonly Call[]): Said => ({
  text: '',
  calls: calls.map(([name, args], at) => ({ id: `call-${at}`, name, arguments: JSON.stringify(args) })),
});
const running = (command: string): Call => ['run_command', { command, keepChanges: true }];

const TEXT = 'Grüße\nold\nend\n';
/** What a model writes for each of these files, because it sees none of their differences. */
const REWRITTEN = 'Grüße\nnew\nend\n';
const EDITS = [{ search: 'old', replace: 'new' }];
const WRITABLE = {
  'crlf.txt': TEXT.replaceAll('\n', '\r\n'),
  'mixed.txt': 'Grüße\r\nold\nend\n',
  'mark.txt': `\uFEFF${TEXT}`,
  'no-newline.txt': TEXT.trimEnd(),
  'invisible.txt': TEXT.replace('end', 'e\u200Bnd'),
  'converted.bat': TEXT,
};
const UNWRITABLE = {
  'latin-1.txt': Buffer.from(TEXT, 'latin1'),
  'utf-16.txt': Buffer.from(`\uFEFF${TEXT}`, 'utf16le'),
  'recoded.ps1': TEXT,
  'lfs.csv': `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 16\n`,
};
const FILES = {
  ...WRITABLE,
  ...UNWRITABLE,
  '.gitattributes': '*.csv filter=lfs -text\n*.bat text eol=crlf\n*.ps1 working-tree-encoding=UTF-16\n',
};
const PATHS = Object.keys({ ...WRITABLE, ...UNWRITABLE });
const READ = calling(PATHS.map((path) => ['read_file', { path }]));

const WAYS: Readonly<Record<string, readonly Said[]>> = {
  edit_file: [calling(PATHS.map((path) => ['edit_file', { path, edits: EDITS }])), changing()],
  write_file: [READ, calling(PATHS.map((path) => ['write_file', { path, code: REWRITTEN }])), changing()],
  'a command': [calling([running(`sed -i s/old/new/ ${PATHS.join(' ')}`)]), changing()],
  'an answer with edits': [PATHS, Object.keys(WRITABLE)].map((paths) =>
    changing({ files: paths.map((path) => ({ path, code: null, edits: EDITS })) }),
  ),
  'an answer with whole files': [
    READ,
    ...[PATHS, Object.keys(WRITABLE)].map((paths) => changing({ files: paths.map((path) => whole(path, REWRITTEN)) })),
  ],
};

function readBytes({ bare }: DeveloperWorld, path: string): Buffer {
  return execFileSync('git', ['-C', bare, 'cat-file', 'blob', `${BRANCH}:${path}`]);
}

function listNamed({ pulls }: DeveloperWorld): string[] {
  const named = /Part of #9\s+Not included: agents may not change (.*)\. If/.exec(pulls[0]?.text ?? '')?.[1];
  return (named ?? '').replaceAll('`', '').split(', ').sort();
}

for (const [way, turns] of Object.entries(WAYS)) {
  test(`host / developer / bytes / ${way} changes one line and no other byte, or the pull request names the file`, async () => {
    await withWorld(async (world) => {
      await developWith(new ScriptedModel(planning(), ...turns), world);
      for (const [path, text] of Object.entries(WRITABLE))
        assert.deepEqual(readBytes(world, path), Buffer.from(text.replace('old', 'new')), path);
      for (const [path, bytes] of Object.entries(UNWRITABLE))
        assert.deepEqual(readBytes(world, path), Buffer.from(bytes), path);
      assert.deepEqual(listNamed(world), [
        'latin-1.txt (it is not UTF-8 text)',
        'lfs.csv (it is stored in Git LFS)',
        'recoded.ps1 (it has a working-tree-encoding in .gitattributes)',
        'utf-16.txt (it is not UTF-8 text)',
      ]);
    }, FILES);
  });
}

test('host / developer / bytes / a file that cannot be written can be removed, but is not lost in a move or damaged in a copy', async () => {
  await withWorld(async (world) => {
    const model = new ScriptedModel(
      planning({ files: [{ path: 'recoded.ps1', action: 'change', what: 'Only planned.' }] }),
      calling([
        running('mv latin-1.txt moved.txt'),
        ['write_file', { path: 'copy.txt', code: String(UNWRITABLE['latin-1.txt']) }],
        ['write_file', { path: 'new.csv', code: 'a,b\n' }],
        ['remove_file', { path: 'utf-16.txt' }],
      ]),
      changing(),
    );
    await developWith(model, world);
    assert.equal(world.git('diff', '--name-status', 'main', BRANCH), 'D\tutf-16.txt');
    assert.deepEqual(listNamed(world), [
      'latin-1.txt (it is not UTF-8 text)',
      'new.csv (it is stored in Git LFS)',
      'recoded.ps1 (it has a working-tree-encoding in .gitattributes)',
    ]);
  }, FILES);
});

test('host / developer / bytes / a merge of the base keeps the bytes of the pull request, or names the file', async (t) => {
  const story = await StoryMesh.start({ as: 'app', names: ['rebate'], isRepairing: true });
  t.after(() => story.stop());
  const pull = await PullStory.open('rebate', story);
  const { lab } = story;
  const push = async (branch: string, files: Readonly<Record<string, string>>) => {
    await lab.as('alice').push({ branch, files });
    await story.settled();
  };
  await push(pull.branch, WRITABLE);
  const head = await pull.head();
  lab.mergeability.rules.isUpToDateRequired = true;
  await push('main', { '.gitattributes': FILES['.gitattributes'] });
  await pull.said(/the new commits of `main`/);
  assert.equal(await lab.bare().text(['diff', '--name-only', head, pull.branch]), '.gitattributes');

  await push(pull.branch, { 'lfs.csv': UNWRITABLE['lfs.csv'] });
  const withPointer = await pull.head();
  await push('main', { 'NEWS.md': 'News.\n' });
  await pull.said(/`lfs\.csv` is stored in Git LFS/);
  assert.equal(await pull.head(), withPointer);
});
