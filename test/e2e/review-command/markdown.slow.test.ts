import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { answerCheck } from '../../fakes/findings-check.ts';
import { answerWith, DEFECT, isCheck, LOGIN, startRig } from './rig.ts';

const RULE = 'Compare secrets in constant time.';

function general(when: string): string {
  return `---\nwhen: ${when}\n---\n${RULE}\n`;
}

/** Only a general that has read the rule finds the defect. */
async function startCheckout(t: TestContext, files: Readonly<Record<string, string>>) {
  const rig = await startRig(t, (asked) =>
    isCheck(asked) ? { value: answerCheck(asked.text) } : answerWith(asked.text.includes(RULE) ? [DEFECT] : []),
  );
  rig.commit(files);
  rig.write({ 'src/login.ts': LOGIN });
  return rig;
}

test('e2e / review command / a named Markdown file reviews alone, with the diff, and is not loaded otherwise', async (t) => {
  const rig = await startCheckout(t, {
    'generals/auth.md': general('{ paths: [src/] }'),
    'generals/security.md': RULE,
  });
  assert.deepEqual((await rig.json([])).findings, []);

  const view = await rig.json(['--general', '../generals/auth.md'], { cwd: join(rig.root, 'src') });
  assert.deepEqual(
    [view.code, view.generals.map(({ name }) => name), view.findings.map(({ title }) => title), view.notes.join()],
    [0, ['auth'], [DEFECT.title], ''],
  );
  assert.ok(rig.asked.some(({ text }) => text.includes(RULE) && text.includes('return a == b')));

  const extended = await rig.json(['--general', 'generals/security.md']);
  assert.deepEqual(
    extended.findings.map(({ generals }) => generals.length),
    [1],
  );
  assert.deepEqual(
    extended.generals.map(({ name }) => name),
    ['security-general'],
  );
});

test('e2e / review command / a file runs although `when` does not match, unless it is not for pull requests', async (t) => {
  const rig = await startCheckout(t, {
    'billing.md': general('{ paths: [billing/] }'),
    'labelled.md': general('{ events: pull_request, labels: security }'),
    'weekly.md': general('{ schedule: "0 8 * * MON" }'),
    'broken.md': general('{ evnts: pull_request }'),
  });
  const refusals = [
    [['weekly.md'], /does not run on pull requests\nfix: .*mindmesh generals try weekly\.md/],
    [['broken.md'], /broken\.md:2/],
    [['missing.md'], /missing\.md/],
    [['billing.md', '--post', `${rig.server.url}/acme/app/pull/1`], /--post cannot be combined with a file/],
  ] as const;
  for (const [args, message] of refusals) {
    const { code, err } = await rig.review(['--general', ...args]);
    assert.match(err, message);
    assert.deepEqual([code, rig.asked.length], [2, 0]);
  }
  const { generals, notes } = await rig.json(['--general', 'billing.md,labelled.md']);
  assert.deepEqual(
    generals.map(({ state }) => state),
    ['reviewed', 'reviewed'],
  );
  assert.match(notes.join('\n'), /not run billing\.md .*when\.paths\.\n.*not run labelled\.md .* without labels\./);
});

test('e2e / review command / Markdown generals in node.generalsDir join the reviewers if `when` matches', async (t) => {
  const rig = await startCheckout(t, {
    'mindmesh.yaml': 'node: {generalsDir: generals}\n',
    'generals/auth.md': general('{ paths: [src/] }'),
    'generals/billing.md': general('{ paths: [billing/] }'),
    'generals/weekly.md': general('{ schedule: "0 8 * * MON" }'),
  });
  const { generals, findings } = await rig.json(['--config', 'mindmesh.yaml']);
  const states = Object.fromEntries(generals.map(({ name, state }) => [name, state]));
  assert.deepEqual(
    [states.auth, states.billing, states.weekly, states['code-review-general'], findings.length],
    ['reviewed', 'passed', undefined, 'reviewed', 1],
  );
});

test('e2e / review command / an invalid file in node.generalsDir stops the review', async (t) => {
  const rig = await startCheckout(t, {
    'mindmesh.yaml': 'node: {generalsDir: generals}\n',
    'generals/auth.md': general('isue'),
  });
  const { code, err } = await rig.review(['--config', 'mindmesh.yaml']);
  assert.equal(code, 2, err);
  assert.match(err, /generals\/auth\.md:2: .*did you mean issue/);
});
