import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { readPage } from '../../journeys/manual.ts';
import { LOGIN, STRICT_LOGIN, startRig } from './rig.ts';

const [{ entry, args }] = parse(readPage('.pre-commit-hooks.yaml'));
/** What pre-commit passes after `mindmesh review`. */
const HOOK: readonly string[] = [...entry.split(' ').slice(2), ...args];

test("e2e / review command / the hook reviews pre-commit's range, and --staged never does", async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': STRICT_LOGIN });
  rig.git('switch', '-qc', 'topic');
  rig.commit({ 'src/login.ts': LOGIN });
  rig.git('switch', '-q', 'main');
  rig.commit({ 'src/colleague.ts': 'colleagueLine();\n' });
  rig.write({ 'src/staged.ts': 'stagedLine();\n' });
  rig.git('add', '.');
  const env = { ...rig.env, PRE_COMMIT_FROM_REF: 'main', PRE_COMMIT_TO_REF: 'topic' };
  const review = async (words: readonly string[]) => {
    const { code, change } = await rig.json(words, { env });
    return [code, change.name, change.files];
  };
  assert.deepEqual(await review(HOOK), [1, 'main...topic', 1]);
  assert.doesNotMatch(rig.prompts(), /colleagueLine|stagedLine/);
  assert.equal((await rig.review([...HOOK, '--base', 'topic'], { env })).code, 2);
  rig.write({ 'src/login.ts': LOGIN });
  rig.git('add', '.');
  assert.deepEqual(await review(['--staged', ...args]), [1, 'staged changes', 2]);
  rig.git('reset', '-q');
  assert.deepEqual(await review(['--staged', ...args]), [0, 'staged changes', 0]);
});

test('e2e / review command / the hook loads only a configuration file that is named', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': STRICT_LOGIN, 'mindmesh.yaml': 'model: {enabled: "off"}\n' });
  rig.write({ 'src/login.ts': LOGIN });
  rig.git('add', '.');
  assert.equal((await rig.review(HOOK)).code, 1);
  const byVariable = await rig.review(HOOK, { env: { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml' } });
  const byFlag = await rig.review([...HOOK, '--config', 'mindmesh.yaml']);
  for (const { err } of [byVariable, byFlag]) assert.match(err, /no model is configured/);
  assert.match((await rig.review(['--staged'])).err, /contains a mindmesh\.yaml/);
});

test('e2e / review command / outside a commit, the hook reports that it reviewed nothing', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': LOGIN });
  const allFiles = await rig.review(HOOK);
  assert.equal(allFiles.code, 0);
  assert.match(allFiles.out, /Nothing was reviewed.*--all-files.*--from-ref/s);
  const amended = await rig.review(HOOK, { env: { ...rig.env, GIT_INDEX_FILE: '.git/index' } });
  assert.equal(amended.code, 0);
  assert.doesNotMatch(amended.out, /--all-files/);
});
