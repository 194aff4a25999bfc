import assert from 'node:assert/strict';
import { test } from 'node:test';
import { filler } from '../fakes/flaw-finder.ts';
import { OfficeMesh } from './month/office.ts';

const ALWAYS = ['code-review', 'security'];

async function open(files: Record<string, string>) {
  const mesh = await OfficeMesh.open();
  await mesh.pass(5_000);
  const number = mesh.github.openPull('ada', { branch: 'work', files });
  let seen = 0;
  /** The reviewers that asked a model since the last call. */
  const readers = async () => {
    await mesh.pass(10_000);
    const results = mesh.records
      .slice(seen)
      .flatMap((each) => (each.type === 'done' && each.result.review ? each.result : []));
    seen = mesh.records.length;
    assert.ok(results.length >= 4, 'deployment reads only a new pull request');
    for (const { engine, passed, incomplete } of results) {
      assert.deepEqual([passed === undefined, incomplete], [engine === 'model', undefined]);
    }
    return results.flatMap(({ general, passed }) => (passed ? [] : general.replace('-general', ''))).sort();
  };
  return { mesh, number, readers };
}

const modules = (names: string) => Object.fromEntries([...names].map((name) => [`src/${name}.ts`, filler(name, 1)]));

for (const [name, files, others] of [
  ['a page of the manual', { 'docs/a.md': 'Text.\n' }, []],
  ['a module', modules('a'), ['quality-assurance']],
  ['ten modules', modules('abcdefghij'), ['architecture', 'quality-assurance']],
  ['an image', { 'web/Dockerfile.prod': 'FROM a:1\n' }, ['deployment', 'quality-assurance']],
  ['a migration', { 'db/migrate/1.rb': 'drop\n' }, ['architecture', 'deployment', 'quality-assurance']],
] as const) {
  test(`passing / ${name} is read by the generals of its field`, async () => {
    assert.deepEqual(await (await open(files)).readers(), [...ALWAYS, ...others].sort());
  });
}

test('passing / the check says that nothing was read, and a full review asks all reviewers', async () => {
  const { mesh, number, readers } = await open({ 'docs/a.md': 'Text.\n' });
  await readers();
  const { conclusion, title } =
    mesh.github.checks.findLast(({ name }) => name === 'quality-assurance-general') ?? assert.fail();
  assert.deepEqual([conclusion, title], ['success', 'Skipped: no relevant files changed']);
  mesh.github.comment(number, 'ada', '/mindmesh review full');
  assert.deepEqual(await readers(), ['architecture', 'code-review', 'quality-assurance', 'security']);
});

test('passing / a change that grows into a field commit by commit is read there', async () => {
  const { mesh, number, readers } = await open(modules('abcde'));
  assert.ok(!(await readers()).includes('architecture'));
  mesh.github.push(number, modules('fghij'));
  assert.ok((await readers()).includes('architecture'));
});
