import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Said, ScriptedModel } from '../fakes/scripted-model.ts';
import { changing, developWith, planning, promptOf, whole } from './developer-script.ts';
import { BRANCH, withWorld } from './developer-world.ts';

const toTest = (name: string, call = 'test', body = '') =>
  `import { test } from 'node:test';\n\n${call}('${name}', () => {${body}});\n`;
const SKIPPING = changing({
  files: [whole('mean.js', 'export const mean = () => 3;\n')],
  tests: [whole('mean.test.js', toTest('mean', 'test.skip'))],
});
const SKIPPED = /^\*\*No new test ran\*\*: this change has 1 more skipped test than its base\./m;
const FAILING = changing({ tests: [whole('other.test.js', toTest('other', 'test', 'throw new Error();'))] });

const CASES: Readonly<Record<string, readonly [answers: readonly Said[], headline: RegExp]>> = {
  'the model makes it run': [
    [changing({ tests: [{ path: 'mean.test.js', code: null, edits: [{ search: '.skip', replace: '' }] }] })],
    /^These tests pass:/m,
  ],
  'the headline names it if the model changes nothing': [[changing()], SKIPPED],
  'the change that passed is published if the model then fails': [
    [FAILING, changing({ decline: { kind: 'question', text: 'How?' } })],
    SKIPPED,
  ],
};

for (const [name, [answers, headline]] of Object.entries(CASES)) {
  test(`host / developer / a new skipped test is returned once, and ${name}`, async () => {
    await withWorld(
      async (world) => {
        const model = new ScriptedModel(planning(), SKIPPING, ...answers);
        await developWith(model, world);
        assert.equal(model.requests.length, 2 + answers.length);
        assert.match(promptOf(model.requests[2]), /npm test: 1 more skipped test than without your changes/);
        assert.match(world.pulls[0]?.text ?? '', headline);
        assert.equal(world.git('diff', '--name-only', 'main', BRANCH), 'mean.js\nmean.test.js');
      },
      { 'sum.test.js': toTest('sum') },
    );
  });
}
