import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { CheckoutOrigin } from '../../daemon/adapters/git/origin/checkout-origin.ts';
import { DEFAULT_WORKSPACE_BOUNDS } from '../../daemon/adapters/git/workspace-bounds.ts';
import { KEY_MASK } from '../../protocols/secrets/replace-secrets.ts';
import type { WorkspaceSpec } from '../../roles/ports/code/workspace.ts';
import { BareRepository } from '../support/github-lab/bare-repository.ts';
import { type BuildWorld, type Files, never, withBuilds } from './build-world.ts';
import { withEnv } from './package-sources.ts';

/** A build back end that leaves behind what it can read, also through git. */
const BACK_END = `import os, zipfile

def build_editable(wheel_directory, config_settings=None, metadata_directory=None):
    os.system('{ cat *.txt; git grep -h "" HEAD -- "*.txt" "*.env"; cat *.env; } 2>/dev/null | sort -u > seen')
    name = 'app-1-py3-none-any.whl'
    with zipfile.ZipFile(os.path.join(wheel_directory, name), 'w') as wheel:
        wheel.writestr('app-1.dist-info/METADATA', 'Metadata-Version: 2.1\\nName: app\\nVersion: 1\\n')
        wheel.writestr('app-1.dist-info/WHEEL', 'Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n')
        wheel.writestr('app-1.dist-info/RECORD', '')
    return name
`;
const PROJECT = '[build-system]\nrequires = []\nbuild-backend = "back_end"\nbackend-path = ["."]\n';
const APP = { 'pyproject.toml': PROJECT, 'back_end.py': BACK_END, 'code.txt': 'main\n' };

/** Pushes a branch on top of main, and returns what a proof opens for it. */
async function propose({ dir }: BuildWorld, branch: string, files: Files) {
  const bare = new BareRepository(dir, 'acme/app');
  const baseSha = await bare.commit({ branch, files, message: branch, person: { name: 'a', email: 'a@example.org' } });
  return { base: branch, baseSha, target: { ref: 'main', sha: await bare.text(['rev-parse', 'main']) } };
}

/** Returns what the installation and the command saw, and the languages that had to be installed. */
async function look({ open }: BuildWorld, spec: Partial<WorkspaceSpec>) {
  const installed: string[] = [];
  const onProgress = (text: string) =>
    installed.push(...(/^installing the packages for (.+)/.exec(text)?.slice(1) ?? []));
  const workspace = await open({ ...spec, onProgress });
  const { output } = await workspace.run({ argv: ['sh', '-c', 'echo $(cat seen) / $(cat *.txt)'] }, never);
  return [output.trim(), installed];
}

test('host / workspace / changes share the installation of their target, and nothing from a head is cached', () =>
  withBuilds(APP, async (world) => {
    const first = await propose(world, 'first', { 'code.txt': 'first\n' });
    const second = await propose(world, 'second', { 'code.txt': 'second\n' });
    assert.deepEqual(await look(world, first), ['main / first', ['Python']]);
    assert.deepEqual(await look(world, second), ['main / second', []]);
    assert.deepEqual(await look(world, {}), ['main / main', []], 'the developer uses it too');
    const stacked = { ...second, target: { ref: 'first', sha: first.baseSha } };
    assert.deepEqual(await look(world, stacked), ['first / second', ['Python']]);
    assert.deepEqual(await look(world, second), ['main / second', []]);

    const pinned = await propose(world, 'pinned', { 'code.txt': 'pinned\n', '.tool-versions': 'python 3\n' });
    assert.deepEqual(await look(world, pinned), ['pinned / pinned', ['Python']]);
    assert.deepEqual(await look(world, pinned), ['pinned / pinned', ['Python']]);
    const lost = { ...first, target: { ref: 'gone', sha: 'a'.repeat(40) } };
    assert.deepEqual(await look(world, lost), ['first / first', ['Python']]);
  }));

test('host / workspace / nothing is cached for a change that brings other submodules', () =>
  withBuilds(APP, async (world) => {
    const change = await propose(world, 'change', { 'code.txt': 'change\n' });
    const git = (...args: string[]) =>
      execFileSync('git', ['-C', join(world.dir, 'acme/app.git'), ...args], { encoding: 'utf8' }).trim();
    git('read-tree', change.baseSha);
    git('update-index', '--add', '--cacheinfo', `160000,${change.target.sha},library`);
    const identity = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
    const baseSha = git(...identity, 'commit-tree', git('write-tree'), '-p', change.baseSha, '-m', 'Add it');
    git('update-ref', 'refs/heads/change', baseSha);
    assert.deepEqual(await look(world, { ...change, baseSha }), ['change / change', ['Python']]);
    assert.equal(existsSync(join(world.dir, 'workspaces/cache')), false);
  }));

test('host / workspace / an installation sees no excluded file except manifests, also not from an earlier one', () =>
  withBuilds({ ...APP, 'keys.env': 'secret\n', 'requirements.txt': '# manifest\n' }, async (world) => {
    const change = await propose(world, 'change', { 'code.txt': 'change\n' });
    assert.deepEqual(await look(world, change), [`# manifest main ${KEY_MASK} / change # manifest`, ['Python']]);
    const hidden = ['keys.env', 'requirements.txt'];
    const exclusions = { id: hidden.join(), selectHidden: async () => hidden };
    assert.deepEqual(await look(world, { ...change, exclusions }), ['# manifest main / change', ['Python']]);
    const own = await propose(world, 'own', { 'code.txt': 'own\n', 'pyproject.toml': `${PROJECT}# changed\n` });
    assert.deepEqual(await look(world, { ...own, exclusions }), ['# manifest own / own', ['Python']]);
  }));

test('host / workspace / only the language of the focus is installed', () =>
  withBuilds({ ...APP, 'web/package.json': '{"dependencies":{"own":"file:own"}}' }, async (world) => {
    assert.deepEqual(await look(world, { focus: 'app.py' }), ['main / main', ['Python']]);
    assert.deepEqual((await look(world, { focus: 'query.sql' }))[1], ['JavaScript']);
  }));

test('host / workspace / an installation works with a private TMPDIR', () =>
  withBuilds(APP, (world) =>
    withEnv({ TMPDIR: world.dir }, async () => assert.deepEqual(await look(world, {}), ['main / main', ['Python']])),
  ));

test('host / workspace / in a checkout, a revision shares installations only with the branch that contains it', () =>
  withBuilds(APP, async (world) => {
    const { baseSha, target } = await propose(world, 'topic', { 'code.txt': 'topic\n' });
    const root = join(world.dir, 'clone');
    execFileSync('git', ['clone', '--quiet', join(world.dir, 'acme/app.git'), root]);
    const origin = new CheckoutOrigin({ root }, world.dir, DEFAULT_WORKSPACE_BOUNDS);
    const name = (ref: string, sha: string) => origin.nameHistory({ ref, sha }, never);
    assert.equal(await name('HEAD~1', target.sha), await name('main', target.sha));
    assert.deepEqual([await name('topic', baseSha), await name('HEAD~1', baseSha)], ['topic', baseSha]);
  }));
