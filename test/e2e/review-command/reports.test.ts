import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFECT, finding, LOGIN, startRig } from './rig.ts';

test('e2e / review command / prints rdjson and Code Quality alone on standard output', async (t) => {
  const rig = await startRig(t, finding({ ...DEFECT, endLine: 2, replacement: '  return a === b;' }));
  rig.write({ 'src/login.ts': LOGIN });
  const read = async (format: string) => {
    const { code, out, err } = await rig.review(['-o', format, '--general', 'code-review', '--require-model']);
    assert.equal(code, 0, err);
    return JSON.parse(out);
  };
  assert.equal((await read('rdjson')).diagnostics[0].suggestions[0].text, '  return a === b;');
  assert.deepEqual((await read('codequality'))[0].location, { path: 'src/login.ts', lines: { begin: 2, end: 2 } });
});

test('e2e / review command / --require-model fails before any work if the key is missing or empty', async (t) => {
  const rig = await startRig(t);
  const keys: Record<string, string>[] = [{}, { OPENAI_API_KEY: '', AI_API_KEY: ' ' }];
  for (const key of keys) {
    // An unknown base would exit with 3.
    const { code, out, err } = await rig.review(['--require-model', '--base', 'nowhere'], {
      env: { ...rig.bare, ...key },
    });
    assert.deepEqual([code, out], [2, '']);
    assert.match(err, /--require-model.*OPENAI_API_KEY/s);
  }
});

test('e2e / review command / without a model, no reviewer claims a review', async (t) => {
  const rig = await startRig(t);
  rig.write({ 'src/a.ts': 'export const a = 1;\n' });
  const { err } = await rig.review([], { env: rig.bare });
  assert.match(err, /^Security: checked with fixed rules, without a model$/m);
  assert.doesNotMatch(err, /: reviewed/);
});

test('e2e / review command / a gate passes without a model only if the fixed rules were asked for', async (t) => {
  const rig = await startRig(t);
  rig.write({ 'src/a.test.ts': "it.only('works', () => {});\n" });
  rig.git('add', '.');
  const review = (...args: string[]) => rig.review(args, { env: rig.bare });
  for (const gate of ['--fail-on=high', '--pre-commit']) {
    const { code, out, err } = await review(gate);
    assert.deepEqual([code, out], [2, '']);
    assert.match(err, /no model is configured.*OPENAI_API_KEY.*--allow-no-model/s);
  }
  assert.equal((await review('--pre-commit', '--fail-on=high', '--allow-no-model')).code, 0);
  assert.equal((await review('--fail-on=medium', '--allow-no-model')).code, 1);
  assert.match((await review('--require-model', '--allow-no-model')).err, /not both/);
});
