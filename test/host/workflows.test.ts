import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { installActionlint } from '../../scripts/build/packages/programs.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const FOLDER = join(ROOT, '.github/workflows');
const workflows = readdirSync(FOLDER).map((name) => ({ name, text: readFileSync(join(FOLDER, name), 'utf8') }));

test('host / workflows / actionlint knows every key, expression and runner', async () => {
  assert.ok(workflows.length > 0);
  assert.equal(runProgram(await installActionlint(), [], { cwd: ROOT }), '');
});

for (const { name, text } of workflows) {
  test(`host / workflows / ${name} has only the rights that a job names, and actions of one commit`, () => {
    const { permissions, jobs } = parse(text);
    assert.deepEqual(permissions, {});
    for (const job of Object.values<{ permissions?: object }>(jobs)) assert.ok(job.permissions);
    const foreign = [...text.matchAll(/uses: ([^.\s]\S*)(.*)/g)];
    for (const [line, action = '', about = ''] of foreign) {
      assert.match(action, /@[0-9a-f]{40}$/, line);
      assert.match(about, /^ # v\d/, line);
    }
  });
}

interface Job {
  readonly if?: string;
  readonly steps?: readonly { readonly if?: string; readonly run?: string }[];
}

test('host / workflows / a release that is started by hand publishes nothing', () => {
  const [release, images] = ['release.yml', 'images.yml'].map((name) =>
    parse(readFileSync(join(FOLDER, name), 'utf8')),
  );
  assert.ok('workflow_dispatch' in release.on);
  const conditions = [release, images]
    .flatMap(({ jobs }) => Object.values<Job>(jobs))
    .flatMap((job) =>
      (job.steps ?? [])
        .filter(({ run = '' }) => /\b(login|push|publish|skopeo|gh release)\b/.test(run))
        .map((step) => step.if ?? job.if),
    );
  assert.deepEqual(new Set(conditions), new Set(["github.event_name == 'push'"]));
});
