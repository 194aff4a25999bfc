import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CHANGE_FORM, PLAN_FORM } from '../../agents/develop/developer/form.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { TurnRequest } from '../../roles/ports/models/model.ts';
import { OWNER, recordsOn } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { type Said, ScriptedModel, type Turn } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import { changing, developWith, planning, promptOf, whole } from './developer-script.ts';
import { BRANCH, begun, finished, offered, withRepository, withWorld } from './developer-world.ts';

const calling = (name: string, args: object): Said => ({
  text: '',
  calls: [{ id: 'call', name, arguments: JSON.stringify(args) }],
});
const withContext = (tokens: number, ...turns: Turn[]) =>
  Object.assign(new ScriptedModel(...turns), { promptTokens: () => tokens });
const listExplainedFields = (request: TurnRequest | undefined) =>
  [...promptOf(request).matchAll(/^- ([\w, ]+): /gm)].flatMap(([, names = '']) => names.split(', ')).sort();

const FAILING = changing({ tests: [whole('mean.test.js', "import './mean.js';\n")], notes: 'Pass a list.' });
const MEAN = whole('mean.js', 'export {};\n');

test('host / developer / conversation / each request continues the one before, and shows only what was asked for', async () => {
  await withWorld(
    async (world) => {
      const model = new ScriptedModel(
        calling('read_file', { path: 'sum.js' }),
        planning({ wants: ['sum.js', 'notes.txt'] }),
        FAILING,
        changing({ files: [MEAN], notes: 'There is an empty module. Fixes #9', describesAll: true }),
      );
      await developWith(model, world);
      const { requests } = model;
      for (const [at, { messages, tools }] of requests.slice(0, -1).entries()) {
        assert.deepEqual(requests[at + 1]?.messages.slice(0, messages.length), messages);
        assert.deepEqual(requests[at + 1]?.tools, tools);
      }
      const [first, , write, fix] = requests;
      assert.match(promptOf(first), /\n\.\/: LICENSE, notes\.txt, package\.json, sum\.js\n/);
      assert.doesNotMatch(JSON.stringify(fix?.messages), /free of charge/);
      assert.deepEqual(promptOf(write).match(/^=== .*/gm), ['=== notes.txt (whole)']);
      assert.deepEqual(listExplainedFields(first), Object.keys(PLAN_FORM.schema.shape).sort());
      assert.deepEqual(listExplainedFields(write), Object.keys(CHANGE_FORM.schema.shape).sort());
      assert.match(promptOf(fix), /^Results of your changes so far:\n<<<OUTPUT.*>>>\n\nTask:\nFix the problem[^\n]*$/s);
      assert.match(world.pulls[0]?.text ?? '', /^There is an empty module\. Fixes #\u200b?9\n/);
    },
    { LICENSE: 'A mean of numbers, beside the sum, is free of charge.\n', 'notes.txt': 'Some notes.\n' },
  );
});

test('host / developer / conversation / after the plan, only wanted files and small unopened ones are shown', async () => {
  const [short, long] = ['a\nb\nc\n', 'some words\n'.repeat(500)];
  const texts = { 'opened.txt': short, 'short.txt': short, 'long.txt': long, 'wanted.txt': long };
  await withRepository(texts, async (world) => {
    const files = Object.keys(texts).map((path) => ({ path, action: 'change', what: 'More words.' }));
    const model = new ScriptedModel(
      calling('read_file', { path: 'opened.txt', fromLine: 2 }),
      planning({ files, wants: ['wanted.txt'] }),
      changing({ files: [MEAN] }),
    );
    await developWith(model, world);
    const prompt = promptOf(model.requests[2]);
    assert.deepEqual(prompt.match(/^=== .*/gm), ['=== wanted.txt (whole)', '=== short.txt (whole)']);
    assert.match(prompt, /<<<PATHS \w+\nlong\.txt \(too long: 500 lines\)\nPATHS \w+>>>\nUse read_file/);
  });
});

test('host / developer / conversation / without tools, each prompt has the plan, the changes and the last result', async () => {
  await withWorld(async (world) => {
    const model = withContext(6_000, planning(), FAILING, changing({ files: [MEAN] }));
    await developWith(model, world);
    assert.deepEqual(
      model.requests.map(({ messages, tools }) => [messages.length, tools]),
      Array(3).fill([2, undefined]),
    );
    assert.match(
      promptOf(model.requests[2]),
      /=== sum\.js \(whole\).*=== mean\.test\.js \(whole\).*<<<PLAN.*exited with code 1.*- commitMessage: .*notes: Pass a list/s,
    );
    assert.equal(world.pulls.length, 1);
  });
});

test('host / developer / conversation / the files of the plan leave a small context window space for tools', async () => {
  const wants = ['a.txt', 'b.txt', 'c.txt', 'd.txt'];
  await withRepository(Object.fromEntries(wants.map((path) => [path, 'some words\n'.repeat(2_000)])), async (world) => {
    const reads = wants.map((path) => calling('read_file', { path }));
    const model = withContext(28_000, planning({ wants }), ...reads, changing({ files: [MEAN] }));
    await developWith(model, world);
    assert.match(
      promptOf(model.requests[1]),
      /=== a\.txt \(whole\).*<<<PATHS \w+\nb\.txt \(too long: 2000 lines\)\nc\.txt [^\n]+\nd\.txt /s,
    );
    assert.deepEqual(
      model.requests.map(({ toolChoice }) => toolChoice),
      Array(6).fill(undefined),
    );
  });
});

test('host / developer / conversation / after an unusable answer, the next execution continues with the edits', async () => {
  await withRepository({ 'README.md': 'Numbers.\n' }, async ({ event, boot, git }) => {
    const unusable = new MeshError('model-nonsense', { model: 'scripted', problem: 'it called tools' });
    const model = new ScriptedModel(
      planning(),
      calling('write_file', { path: 'a.txt', code: 'a' }),
      unusable,
      changing(),
    );
    const node = await boot(new MemoryDisk(), 'work', undefined, model);
    await begun(event, node);
    await node.general.start();
    await node.general.offer(OWNER, offered(event));
    await waitFor('it fails', async () => (await recordsOn(node.disk)).some(({ type }) => type === 'failed'));
    await node.general.offer(OWNER, { ...offered(event), number: 1, attempts: 1 });
    await finished(node);
    const [, , failed, repeated] = model.requests.map(({ messages }) => messages.map(({ text }) => text));
    assert.deepEqual(repeated, failed);
    assert.equal(git('show', `${BRANCH}:a.txt`), 'a');
  });
});

test('host / developer / conversation / a review starts with the diff and the lines of its remarks', async () => {
  await withWorld(async ({ event, boot, offer, reviewed }) => {
    const model = new ScriptedModel(changing({ notes: 'It is right.' }));
    const node = await boot(new MemoryDisk(), 'work', undefined, model);
    await begun(event, node);
    await node.replica.append(await offer());
    await node.general.start();
    const review = reviewed('Mind the empty list.');
    await node.general.offer(OWNER, offered(review));
    await finished(node, review);
    const prompt = promptOf(model.requests[0]);
    assert.match(prompt, /<<<LINES \w+\n=== mean\.js:3\n1: import.*\n2: \n3: export const mean/);
    assert.match(prompt, /<<<DIFF \w+\n=== mean\.js\n.*\n +3 \+export const mean.*=== mean\.test\.js\n/s);
    assert.doesNotMatch(prompt, /\(whole\)/);
  });
});
