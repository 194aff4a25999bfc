import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodeQuotes } from '../../../../operator/results/code-quotes.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { MemoryForge } from '../../../fakes/memory-forge.ts';

const FINDING = { severity: 'low', title: '', detail: '', state: 'open', line: 1, head: 'abc' } as const;

test('code of findings / is masked, read once and only within the repository; what is missing says why', async () => {
  const asked: string[] = [];
  const file = async ({ path }: { path: string }) => {
    asked.push(path);
    if (path === 'down.js') throw new Error('the forge is away');
    return { text: 'login("hunter2")', cut: false };
  };
  const redact = (text: string) => text.replace('hunter2', '***');
  const quotes = new CodeQuotes({
    forge: Object.assign(new MemoryForge({}), { file }),
    runtime: manualRuntime(),
    redact,
  });
  const findings = ['a.js', 'a.js', 'down.js', '../../b/contents/c.js'].map((path) => ({
    ...FINDING,
    path,
    generals: [],
  }));
  assert.deepEqual(
    (await quotes.attach('acme/app', findings)).map(({ code, codeProblem }) => code?.lines[0] ?? codeProblem),
    ['login("***")', 'login("***")', 'the forge is away', 'the path is outside the repository'],
  );
  assert.deepEqual(asked, ['a.js', 'down.js']);
});

test('code of findings / a node without a credential reads the sample, and no other repository', async () => {
  const sample = { repository: 'acme.example/shop', forge: new MemoryForge({ files: { 'a.js': 'pay()' } }) };
  const quotes = new CodeQuotes({ forge: undefined, sample, runtime: manualRuntime(), redact: (text) => text });
  const findings = [{ ...FINDING, path: 'a.js', generals: [] }];
  assert.deepEqual((await quotes.attach(sample.repository, findings))[0]?.code?.lines, ['pay()']);
  assert.match((await quotes.attach('acme/app', findings))[0]?.codeProblem ?? '', /no credentials/);
});
