import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ForgeLab, nameBranch } from '../../support/forge-lab.ts';

const SIGNAL = new AbortController().signal;

export function filesSuite(lab: ForgeLab): void {
  const { repository, forge } = lab;

  test('a symbolic link has its target, and never the content of that', async () => {
    const targets = { 'notes.txt': 'src/a.ts', 'deep/er/up.txt': '../../a.txt', code: 'src', gone: 'nowhere' };
    const files = Object.fromEntries(Object.entries(targets).map(([path, linksTo]) => [path, { linksTo }]));
    const ref = nameBranch();
    await lab.as('alice').push({ branch: ref, files });
    for (const [path, linksTo] of Object.entries(targets))
      assert.deepEqual(await forge.file({ repository, ref, path }, SIGNAL), { text: '', cut: true, linksTo });
    assert.equal(await forge.file({ repository, ref, path: 'code/a.ts' }, SIGNAL), undefined);
  });

  test('changed files have their modes and types, whatever their names suggest, with and without a clone', async () => {
    const [alice, branch] = [lab.as('alice'), nameBranch()];
    const before = { edited: { executable: '1\n' }, 'start.sh': 'start\n', 'tool.bin': '\0', typed: 'a.txt' };
    const base = await alice.push({ branch, files: before });
    const files = {
      edited: '2\n',
      'logo.png': { linksTo: 'src/a.ts' },
      'start.sh': { executable: 'start\n' },
      theme: { submodule: base },
      'tool.bin': { executable: '\0' },
      typed: { linksTo: 'a.txt' },
    };
    const commits = { base, head: await alice.push({ branch, files }) };
    const number = await alice.openPull({ head: branch });
    const { items } = await forge.changedFiles({ repository, number, commits }, SIGNAL);
    assert.deepEqual(
      items.map(({ path, previousMode, mode, patch }) => [path, previousMode, mode, patch?.match(/^\+(.*)/m)?.[1]]),
      [
        ['edited', 'executable', undefined, '2'],
        ['logo.png', undefined, 'link', 'src/a.ts'],
        ['start.sh', undefined, 'executable', undefined],
        ['theme', undefined, 'submodule', `Subproject commit ${base}`],
        ['tool.bin', undefined, 'executable', undefined],
        ['typed', undefined, 'link', 'a.txt'],
      ],
    );
    assert.ok(items.every(({ isBinary, isOmitted }) => !isBinary && !isOmitted));

    const { forge: withClone, platforms } = lab.peer;
    const runGit = (...args: [string, ...string[]]) =>
      platforms.clones.use({ repository, ref: 'main' }, SIGNAL, ({ git }) => git.run(args));
    await assert.rejects(runGit('cat-file', '-t', commits.head));
    const head = { repository, ref: commits.head };
    assert.deepEqual(await withClone.paths(head, SIGNAL), await forge.paths(head, SIGNAL));
    assert.equal(await runGit('cat-file', '-t', commits.head), 'commit\n', 'the paths came from the clone');
    assert.deepEqual((await withClone.changedFiles({ repository, number, commits }, SIGNAL)).items, items);
  });

  test('HEAD is the default branch', async () => {
    const read = (ref: string) => forge.file({ repository, ref, path: 'src/a.ts' }, SIGNAL);
    assert.deepEqual(await read('HEAD'), (await read('main')) ?? assert.fail('the file is missing'));
    assert.ok((await forge.paths({ repository, ref: 'HEAD' }, SIGNAL)).items.includes('src/a.ts'));
  });

  test('a file in UTF-16 is text', async () => {
    const encode = () => Buffer.from('\uFEFFGröße\r\n', 'utf16le');
    const files = { 'little.md': encode(), 'big.md': encode().swap16() };
    const ref = await lab.as('alice').push({ branch: nameBranch(), files });
    for (const path of Object.keys(files))
      assert.deepEqual(await forge.file({ repository, ref, path }, SIGNAL), { text: 'Größe\r\n', cut: false });
  });
}
