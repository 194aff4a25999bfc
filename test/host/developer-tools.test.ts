import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../protocols/errors.ts';
import type { Model, TurnRequest } from '../../roles/ports/models/model.ts';
import { replyWith, type Said, ScriptedModel } from '../fakes/scripted-model.ts';
import { changing, developWith, developWithKill, planning, promptOf, whole } from './developer-script.ts';
import { BRANCH, withRepository, withWorld } from './developer-world.ts';

type Call = readonly [name: string, args: object];
const calling = (...calls: readonly Call[]): Said => ({
  text: '',
  calls: calls.map(([name, args], at) => ({ id: `call-${at}`, name, arguments: JSON.stringify(args) })),
});
const running = (command: string, keepChanges = true): Call => ['run_command', { command, keepChanges }];
const resultsOf = (request: TurnRequest | undefined) =>
  (request?.messages ?? []).flatMap(({ role, text }) => (role === 'tool' ? [text] : []));
const toolsOf = (request: TurnRequest | undefined) => (request?.tools ?? []).map(({ name }) => name);

function assertResults(request: TurnRequest | undefined, patterns: readonly RegExp[]): void {
  const results = resultsOf(request);
  assert.equal(results.length, patterns.length);
  for (const [at, pattern] of patterns.entries()) assert.match(results[at] ?? '', pattern);
}

const MEAN = "import { sum } from './sum.js';\n\nexport const mean = (all) => all.reduce(sum);\n";
const TEST =
  "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { mean } from './mean.js';\n\ntest('mean', () => assert.equal(mean([1, 2, 6]), 3));\n";
const DIVIDE = { path: 'mean.js', edits: [{ search: 'all.reduce(sum)', replace: 'all.reduce(sum) / all.length' }] };
const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';

test('host / developer / tools / the model looks around, writes, runs one test, mends, and its answer needs no files', async () => {
  await withWorld(async (world) => {
    const one = running('echo x > log.txt; node --test mean.test.js', false);
    const model = new ScriptedModel(
      calling(['list_paths', { below: '.' }], ['comment', { text: 'Early.' }]),
      planning(),
      calling(
        ['write_file', { path: 'mean.js', code: MEAN }],
        ['write_file', { path: 'mean.test.js', code: TEST }],
        one,
      ),
      calling(['edit_file', DIVIDE], one, ['grep', { pattern: 'all\\.len|a \\+ b', regex: true }]),
      changing({ files: [{ ...DIVIDE, code: null }] }),
    );
    const { records } = await developWith(model, world);
    const [first, , , , last] = model.requests;
    const writing = ['edit_file', 'write_file', 'remove_file', 'run_command'];
    assert.deepEqual(toolsOf(first), ['list_paths', 'read_file', 'grep', 'read_diff', 'line_history', ...writing]);
    assertResults(last, [
      /\npackage\.json\nsum\.js\n/,
      /^Refused: "comment" cannot be called here/,
      /^Done/,
      /^Done/,
      /^The command exited with code 1\.\n[\s\S]*9 == 3/,
      /^Done/,
      /^The command exited with code 0\./,
      /\nmean\.js:3: .*all\.length;\nsum\.js:1: /,
    ]);
    assert.equal(world.git('diff', '--name-only', 'main', BRANCH), 'mean.js\nmean.test.js');
    assert.match(world.git('show', `${BRANCH}:mean.js`), /\(sum\) \/ all\.length;$/, 'the repeated edit is made once');
    assert.match(world.pulls[0]?.text ?? '', /These tests pass/);
    const actions = new Map(
      records.flatMap((each) => (each.type === 'action' ? [[each.actionId, each.actionType]] : [])),
    );
    assert.deepEqual(
      [...actions.values()],
      ['tool', 'tool-refused', 'planned', ...Array(6).fill('tool'), 'wrote', 'tried', 'tests-reported'],
      'every call is recorded',
    );
    const made = records.findLast((record) => record.type === 'code-generation');
    assert.deepEqual([made?.filesChanged, made?.testsGenerated], [['mean.js'], ['mean.test.js']]);
  });
});

test('host / developer / tools / a file is replaced only after all its parts were read in earlier turns', async () => {
  await withWorld(
    async (world) => {
      const replace: Call = ['write_file', { path: 'long.txt', code: 'short\n' }];
      const read = (fromLine: number): Call => ['read_file', { path: 'long.txt', fromLine }];
      const model = new ScriptedModel(
        planning(),
        calling(replace, read(601)),
        calling(replace, read(1)),
        calling(replace, read(601), replace, ['read_file', { path: 'other.txt' }]),
        calling(replace),
        changing({ files: [whole('other.txt', 'other\nmore\n')] }),
      );
      await developWith(model, world);
      const [unseen, part] = [
        /^Refused: long\.txt exists, and you have not seen all of it/,
        /^Lines \d+ to \d+ of 700/,
      ];
      assertResults(model.requests.at(-1), [unseen, part, unseen, part, unseen, part, unseen, /1: other/, /^Done/]);
      assert.equal(world.git('diff', '--name-only', 'main', BRANCH), 'long.txt\nother.txt');
    },
    { 'long.txt': 'line\n'.repeat(700), 'other.txt': 'other\n' },
  );
});

test('host / developer / tools / bad edits are refused with their reason, and secrets are masked', async () => {
  await withWorld(
    async (world) => {
      const edit = (search: string, replace: string): Call => [
        'edit_file',
        { path: 'sum.js', edits: [{ search, replace }] },
      ];
      const write = (path: string, code = 'x'): Call => ['write_file', { path, code }];
      const model = new ScriptedModel(
        planning(),
        calling(
          edit('a - b', 'a'),
          write('a.json', '{,}'),
          write('.github/workflows/x.yml'),
          write('../x'),
          write('sum.js/x'),
          write('key.txt', TOKEN),
          ['read_file', { path: 'old/key.txt' }],
          ['run_command', { command: 'cat key.txt', folder: './old/', keepChanges: false }],
          ['remove_file', { path: 'old/key.txt' }],
          ['list_paths', { below: 'old' }],
        ),
        changing(),
      );
      await developWith(model, world);
      assertResults(model.requests.at(-1), [
        /not in the file/,
        /line 1, column/,
        /agents may not change this file/,
        /not a path in the repository/,
        /one of its parents is a file/,
        /contains a GitHub token/,
        /1: \[a GitHub token\]/,
        /\n\[a GitHub token\]/,
        /^Done/,
        /^Refused: No file matches/,
      ]);
      assert.equal(world.git('diff', '--name-status', 'main', BRANCH), 'D\told/key.txt');
      assert.match(world.pulls[0]?.text ?? '', /may not change `.github.workflows.x.yml` \(it runs with [^)]+\)\. /);
    },
    { 'old/key.txt': `${TOKEN}\n` },
  );
});

test('host / developer / tools / an edit that the grammar doubts is made, and the model hears of it once', async () => {
  await withWorld(async (world) => {
    const write: Call = ['write_file', { path: 'types.ts', code: "export type * from 'node:fs';\n" }];
    const model = new ScriptedModel(
      planning(),
      calling(write),
      calling(running('sed -i "1i // Types." types.ts')),
      changing(),
    );
    await developWith(model, world);
    assert.equal(model.requests.length, 4);
    const [written = '', moved = ''] = resultsOf(model.requests.at(-1));
    assert.match(written, /^Done\.\n.*parser cannot read.*types\.ts: line 1, column 8/s);
    assert.doesNotMatch(moved, /parser/);
    assert.equal(world.git('show', `${BRANCH}:types.ts`), "// Types.\nexport type * from 'node:fs';");
    assert.match(world.pulls[0]?.text ?? '', /^- `types\.ts`, line 2$/m);
  });
});

test('host / developer / tools / what a command changes is kept byte for byte, unless a guard refuses it', async () => {
  await withWorld(
    async (world) => {
      const script = [
        "sed -i 's/a + b/b + a/' sum.js",
        "printf 'no end' > '-a b.snap'",
        'mv old.txt new.txt',
        'touch package.json',
        'mkdir dist && echo built > dist/x.js',
        'echo x > CODEOWNERS',
        `echo ${TOKEN} > key.txt`,
        "printf '\\0' > image.bin",
        'yes | head -c 3000000 > large.txt',
        'ln -s sum.js link.js',
      ];
      const flood = 'for n in 1 2 3 4 5; do yes | head -c 2000000 > $n.txt; done';
      const model = new ScriptedModel(planning(), calling(running(script.join('\n')), running(flood)), changing());
      await developWith(model, world);
      const [kept = '', flooded = ''] = resultsOf(model.requests.at(-1));
      assert.match(kept, /part of your change: 4\. Not kept: 4\./);
      for (const path of ['CODEOWNERS', 'key.txt', 'image.bin', 'large.txt'])
        assert.ok(kept.includes(`not kept: ${path}`), kept);
      assert.match(flooded, /No changes were kept/);
      const changed = world.git('diff', '--name-status', '--no-renames', 'main', BRANCH);
      assert.equal(changed, 'A\t-a b.snap\nA\tnew.txt\nD\told.txt\nM\tsum.js');
      assert.equal(world.git('cat-file', '-s', `${BRANCH}:-a b.snap`), '6');
    },
    { '.gitignore': 'dist\n', 'old.txt': 'old\n' },
  );
});

test('host / developer / tools / of long output, the model sees the start and the end', async () => {
  await withWorld(async (world) => {
    const model = new ScriptedModel(planning(), calling(running('seq 100000', false)), changing());
    await developWith(model, world);
    assertResults(model.requests.at(-1), [/<<<OUTPUT \w+\n1\n2\n[\d\n]+\[….*…\]\n[\d\n]+\n100000\n/]);
  });
});

test('host / developer / tools / a model that never stops calling must answer in the last turn of its budget', async () => {
  await withWorld(async (world) => {
    const turns = { plan: 0, change: 0 };
    const model: Model = {
      turn: async (request) => {
        const isPlan = request.form?.name === 'plan';
        turns[isPlan ? 'plan' : 'change'] += 1;
        if (request.toolChoice === 'none') return replyWith(request, isPlan ? planning() : changing());
        const usage = { promptTokens: isPlan ? 10_000 : 10, completionTokens: 0, costUsd: 0 };
        return { ...replyWith(request, calling(['guess', {}])), usage };
      },
    };
    await developWith(model, world);
    assert.deepEqual(turns, { plan: 4, change: 8 }, 'the plan leaves most tokens to the change');
  });
});

test('host / developer / tools / after a prompt that was too long, the next shows what the tools had changed', async () => {
  await withWorld(async (world) => {
    const facts = { model: 'scripted', problem: 'the prompt is too long', reason: 'context' };
    const tooLong = new MeshError('model-refused', facts);
    const model = new ScriptedModel(
      planning(),
      calling(['write_file', { path: 'mean.js', code: MEAN }]),
      tooLong,
      changing(),
    );
    await developWith(model, world);
    assertResults(model.requests.at(-1), []);
    assert.match(promptOf(model.requests.at(-1)), /=== mean\.js \(whole\)/);
    assert.equal(world.git('diff', '--name-only', 'main', BRANCH), 'mean.js');
  });
});

const APPENDING: Model = {
  turn: async (request) => {
    const isPlan = request.form?.name === 'plan';
    if (request.messages.at(-1)?.role === 'tool') return replyWith(request, isPlan ? planning() : changing());
    return replyWith(
      request,
      calling(isPlan ? ['read_file', { path: 'notes.txt' }] : running('echo more >> notes.txt')),
    );
  },
};

// The records from the first call to the answer that follows the last; other tests kill the later steps.
for (let record = 3; record <= 11; record += 1) {
  test(`host / developer / tools / killed after record ${record}, it continues in a new folder, and every call counts once`, async () => {
    await withRepository({ 'notes.txt': 'some\n' }, async (world) => {
      assert.ok(await developWithKill(APPENDING, record, world));
      assert.deepEqual([world.pulls.length, world.git('show', `${BRANCH}:notes.txt`)], [1, 'some\nmore']);
    });
  });
}
