import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { LLMock } from '@copilotkit/aimock';
import type { ReviewsReport } from '../../bench/reviews/report.ts';

const BENCH = join(import.meta.dirname, '../../bench/main.ts');
const LARGE_LINES = 2_000;

describe('the bench of reviews, with a small repository', { timeout: 400_000 }, () => {
  let dir: string;
  const identity = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
  const git = (...args: string[]) =>
    execFileSync('git', ['-C', dir, ...identity, ...args], { encoding: 'utf8' }).trim();

  async function commit(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [path, text] of Object.entries(files)) await writeFile(join(dir, path), text);
    git('add', '-A');
    git('commit', '-q', '-m', 'A change');
  }

  async function bench(list: string, ...args: readonly string[]) {
    const file = join(dir, 'pulls.txt');
    await writeFile(file, list);
    return promisify(execFile)(process.execPath, [BENCH, 'reviews', '--json', '--repo', dir, '--pulls', file, ...args]);
  }

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-bench-reviews-'));
    git('init', '-q');
    await commit({ 'sum.ts': 'export const sum = (a, b) => a + b;\n' });
    await commit({ 'sum.ts': 'export const sum = (a, b) => a - b;\n', 'yarn.lock': 'x\n', 'film.mp4': 'long\n' });
    const large = Array.from({ length: LARGE_LINES }, (_, i) => `export const price${i} = (n: number) => n * ${i};\n`);
    await commit({ 'prices.ts': large.join('') });
    // As in a partial clone.
    const film = git('rev-parse', 'HEAD:film.mp4');
    await rm(join(dir, '.git/objects', film.slice(0, 2), film.slice(2)));
  });
  after(() => rm(dir, { recursive: true, force: true }));

  it('bench / reviews / every changed line reaches the code reviewer, also of a change larger than the context', async () => {
    const list = 'HEAD~2 HEAD~1\nlarge acme/app HEAD~1 HEAD\n';
    const { stdout } = await bench(list, '--context', '24000', '--generals', 'code-review', '--no-findings');
    const [small, large] = (JSON.parse(stdout) as ReviewsReport).pulls;
    const excluded = ['yarn.lock (lock file)', 'film.mp4 (not in the clone)'];
    assert.partialDeepStrictEqual(small, { name: 'line-1', lines: 2, firstPromptLines: 2, calls: 1, excluded });
    assert.equal(large?.lines, LARGE_LINES);
    assert.deepEqual([small?.missing, large.missing], [[], []]);
    assert.ok(large.calls > 1 && large.inputTokens > 24_000 && large.inputCostUsd > 0);
    assert.equal(small?.warm, undefined);
    assert.ok(large.warm && large.warm.cachedTokens > large.cachedTokens, 'it reads what the first review wrote');
    assert.ok(large.firstPromptLines > 0 && large.firstPromptLines < LARGE_LINES);
  });

  it('bench / reviews / lines of a prompt that a model server refused are missing, and the run fails', async (t) => {
    const model = new LLMock({ port: 0 });
    model.on({ predicate: () => true }, { status: 400, error: { message: 'Not today.' } });
    await model.start();
    t.after(() => model.stop());
    const args = ['--model-url', `${model.url}/v1`, '--generals', 'code-review', '--minutes', '0.2'];
    const stderr =
      /status 400.*\n.*Not today\.[\s\S]*MISSING: sum\.ts:-1, sum\.ts:\+1\n[\s\S]*2 of 2 lines are in no answered/;
    await assert.rejects(bench('HEAD~2 HEAD~1', ...args), { code: 1, stderr });
  });

  it('bench / reviews / with a model server, the summary of the pull request is printed', async (t) => {
    const model = new LLMock({ port: 0 });
    const findings = [{ severity: 'high', title: 'It subtracts', detail: 'A sum adds.' }];
    const content = JSON.stringify({ summary: 'Wrong.', findings, recommendations: [], confidence: 0.9 });
    model.on({ predicate: () => true }, { content });
    await model.start();
    t.after(() => model.stop());
    const { stderr } = await bench('HEAD~2 HEAD~1', '--model-url', `${model.url}/v1`, '--generals', 'code-review');
    assert.match(stderr, /--- comment\n[\s\S]*It subtracts: A sum adds\./);
  });

  it('bench / reviews / commits that no repository has are an error with the fix', async () => {
    const stderr = /^one: HEAD and nowhere are not both in .*add --repo with a clone of acme\/app\n$/;
    await assert.rejects(bench('one acme/app HEAD nowhere'), { code: 2, stderr });
  });
});
