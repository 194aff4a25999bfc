import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OWNER } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { type Said, ScriptedModel } from '../fakes/scripted-model.ts';
import { changing, developWith, GO_DEADLINE_MS, planning, promptOf, whole } from './developer-script.ts';
import { BRANCH, begun, finished, offered, withRepository, withWorld } from './developer-world.ts';
import { needTool } from './need.ts';

type Files = Readonly<Record<string, string>>;

const PYTHON: Files = {
  '.python-version': '3.15\n',
  'box.py': 'SIZE = 1\n',
  'test_box.py':
    'import unittest\nimport box\n\nclass BoxTest(unittest.TestCase):\n    def test_size(self):\n        self.assertEqual(box.SIZE, 1)\n',
};
const GO: Files = {
  'go.mod': 'module example.com/limit\n\ngo 1.27\n',
  'limit.go': 'package limit\n\nvar Limit = new(int)\n',
  'limit_test.go': 'package limit\n\nimport "testing"\n\nfunc TestLimit(t *testing.T) { _ = *Limit }\n',
};
const BROKEN = 'def size(:\n    return 1\n';
const CLAIM = /tests (?:that ran )?pass/i;

const writing = (files: Files): Said =>
  changing({ files: Object.entries(files).map(([path, code]) => whole(path, code)) });

/** The model writes the files, and repeats them whenever it is asked. */
async function insistOn(written: Files, repository: Files) {
  const model = new ScriptedModel(planning({ wants: Object.keys(repository) }), writing(written));
  let text: string | undefined;
  let outcomes: unknown[] = [];
  await withRepository(repository, async (world) => {
    const { records } = await developWith(model, world, GO_DEADLINE_MS);
    text = world.pulls[0]?.text;
    outcomes = records.flatMap((record) =>
      record.type === 'action' && record.actionType === 'tried' ? (record.payload as { outcome: string }).outcome : [],
    );
  });
  return { text, outcomes, prompts: model.requests.slice(2).map(promptOf) };
}

test('host / developer / syntax / Python and Go that are newer than the grammars are confirmed by the tests', async () => {
  needTool('python3');
  needTool('go');
  const written = {
    'box.py': 'lazy import json\n\nclass Box[T = int]: pass\n\nSIZE = 1\n',
    'limit.go': 'package limit\n\nvar Limit = new(42)\n',
  };
  const { text = '', outcomes, prompts } = await insistOn(written, { ...PYTHON, ...GO });
  assert.deepEqual(outcomes, ['doubted', 'passed'], `${text}${prompts.at(-1)}`);
  assert.match(prompts[0] ?? '', /box\.py: line 1, .*box\.py: line 3, .*limit\.go: line 3, /s);
  assert.match(text, /^These tests pass:/m);
  assert.doesNotMatch(text, /not confirmed/);
});

test('host / developer / syntax / broken code that the tests load becomes no pull request', async () => {
  needTool('python3');
  const { text, outcomes, prompts } = await insistOn({ 'box.py': BROKEN }, PYTHON);
  assert.deepEqual([text, outcomes], [undefined, ['doubted', 'failed', 'failed', 'failed']]);
  assert.match(prompts[1] ?? '', /SyntaxError/);
});

test('host / developer / syntax / broken code that no test loads is named, and no pass is claimed', async () => {
  needTool('python3');
  const written = {
    'box.py': 'lazy import json\nlazy import unused\nSIZE = 1\n',
    'unused.py': `lazy import json\n${BROKEN}`,
    'page.js': 'export const size = (1;\n',
  };
  const { text = '', outcomes } = await insistOn(written, { ...PYTHON, 'unused.py': 'lazy import json\n' });
  assert.deepEqual(outcomes, ['doubted', 'untested']);
  assert.deepEqual(text.match(/^- `.*/gm), ['- `unused.py`, line 2', '- `page.js`, line 1']);
  assert.match(text, /\| 1 ran: 1 passed, 0 failed \|$/m);
  assert.doesNotMatch(text, CLAIM);
});

test('host / developer / syntax / Python that only its own compiler rejects is named, unless it was so before', async () => {
  needTool('python3');
  const written = {
    'report.py': 'def main():\n    title = 1\n        print(title)\n',
    'old.py': 'print "a"\nSIZE = 2\n',
  };
  const { text = '', outcomes, prompts } = await insistOn(written, { ...PYTHON, 'old.py': 'print "a"\n' });
  assert.deepEqual(outcomes, ['doubted', 'untested']);
  assert.match(prompts[0] ?? '', /report\.py: line 3, .*unexpected indent/);
  assert.deepEqual(text.match(/^- `.*/gm), ['- `report.py`, line 3']);
  assert.doesNotMatch(text, CLAIM);
});

test('host / developer / syntax / without a test command, the doubted lines are named', async () => {
  const { text = '' } = await insistOn({ 'size.py': BROKEN }, { 'README.md': 'Sizes.\n' });
  assert.match(text, /not confirmed.*\n\n- `size\.py`, line 1\n\n\*\*No tests were run/);
});

test('host / developer / syntax / the results of a later commit still name the unconfirmed lines', async () => {
  await withWorld(
    async (world) => {
      const later = writing({ 'notes.txt': 'Sizes.\n' });
      const model = new ScriptedModel(planning(), writing({ 'size.py': BROKEN }), changing(), later);
      const node = await world.boot(new MemoryDisk(), 'work', undefined, model);
      await begun(world.event, node);
      await node.general.start();
      await node.general.offer(OWNER, offered(world.event));
      await finished(node);
      const review = world.reviewed('Add notes.');
      await node.general.offer(OWNER, offered(review));
      await finished(node, review);
      assert.equal(world.git('diff', '--name-only', 'main', BRANCH), 'notes.txt\nsize.py');
      const reply = world.issues.ofAgents.at(-1)?.body ?? '';
      assert.match(reply, /^- `size\.py`, line 1$/m);
      assert.doesNotMatch(reply, CLAIM);
    },
    { 'sum.test.js': "import { test } from 'node:test';\n\ntest('sum', () => {});\n" },
  );
});
