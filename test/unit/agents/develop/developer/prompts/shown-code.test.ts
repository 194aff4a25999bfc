import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { createStepContext } from '../../../../../../agents/context/task/step-context.ts';
import { askModel } from '../../../../../../agents/develop/developer/ask.ts';
import { createStateFromPull } from '../../../../../../agents/develop/developer/begin-review.ts';
import { CHANGE_FORM } from '../../../../../../agents/develop/developer/form.ts';
import type { DeveloperState } from '../../../../../../agents/develop/developer/state.ts';
import { callWorkTools } from '../../../../../../agents/develop/developer/tools/call-tools.ts';
import { mergeTexts } from '../../../../../../agents/repository/diff/merge-texts.ts';
import { Grammars } from '../../../../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../../../../daemon/adapters/git/retrieval/syntax.ts';
import { loadTemplates } from '../../../../../../daemon/adapters/templates/templates.ts';
import { ManifestSchema } from '../../../../../../protocols/manifest.ts';
import type { Workspace } from '../../../../../../roles/ports/code/workspace.ts';
import type { ChangedFile, Forge } from '../../../../../../roles/ports/forge/forge.ts';
import { defaultParts } from '../../../../../fakes/agent-parts.ts';
import { cardOf } from '../../../../../fakes/cards.ts';
import { issueEvent } from '../../../../../fakes/events.ts';
import { MemoryJournal } from '../../../../../fakes/journal.ts';
import { countingMeter, manualRuntime } from '../../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../../fakes/memory-disk.ts';
import { MemoryForge } from '../../../../../fakes/memory-forge.ts';
import { type Said, ScriptedModel } from '../../../../../fakes/scripted-model.ts';

const NAME = 'developer-general';
const MANIFEST = ManifestSchema.parse({
  name: NAME,
  title: 'Developer',
  specialisations: ['code'],
  looksAt: ['What is to be built'],
  tools: ['read_file'],
  budget: { turns: 30, tokens: 1_000_000, seconds: 300 },
});
const LONG = `${'some words '.repeat(10)}\n`.repeat(100);
const FILES = {
  'src/a.txt': 'old text\n',
  'private/key.txt': 'classified\n',
  ...Object.fromEntries([1, 2, 3, 4, 5].map((number) => [`${number}.txt`, LONG])),
};
const changed = (path: string, line: string): ChangedFile => ({
  path,
  status: 'modified',
  additions: 1,
  deletions: 1,
  patch: `@@ -1 +1 @@\n-${line}\n+new`,
});
const CHANGED: ChangedFile[] = [
  changed('test/a.txt', 'own test'),
  changed('private/key.txt', 'classified'),
  { ...changed('src/moved.txt', 'classified'), status: 'renamed', previousPath: 'private/moved.txt' },
];
const calling = (name: string, args: object): Said => ({
  text: '',
  calls: [{ id: 'call', name, arguments: JSON.stringify(args) }],
});
const ANSWER = { value: { files: [], tests: [], remove: [], commitMessage: '', notes: '', confidence: 1 } };

/** A review of a pull request to which somebody has pushed since. Only `src/` is reviewed, and `private/` is excluded. */
async function startReview(turns: readonly Said[], wanted: string[] = []) {
  const model = Object.assign(new ScriptedModel(...turns), { promptTokens: () => 18_000 });
  const forge: Forge = Object.assign(new MemoryForge(), {
    changedFiles: async ({ commits }) => ({
      items: commits?.head === 'b'.repeat(40) ? CHANGED : [changed('later.txt', 'later')],
      cut: true,
    }),
  } satisfies Partial<Forge>);
  const files = Object.entries(FILES).map(([path, text]) => ({
    path,
    hash: path,
    executable: false,
    read: async () => text,
  }));
  const workspace = {
    baseFiles: async () => files,
    findWriteObstacle: async () => undefined,
    reset: async () => {},
    write: async () => {},
    listChanges: async () => ({ items: [], cut: false }),
    run: async () => ({
      exitCode: 0,
      output: '',
      changes: { files: [{ path: 'src/a.txt', text: 'formatted\n' }], dropped: [] },
    }),
  } as unknown as Workspace;
  const self = cardOf('node', { offers: [NAME] });
  const [general] = self.generals;
  assert.ok(general);
  const work = { general, event: issueEvent(), signal: new AbortController().signal };
  const created = createStepContext(work, {
    ...defaultParts(self),
    model,
    forge,
    workspace,
    syntax: new GrammarSyntax({ grammars: new Grammars() }),
    journal: new MemoryJournal(),
    tables: new MemoryDisk(),
    runtime: manualRuntime(),
    meter: countingMeter(),
    templates: loadTemplates(),
    manifests: new Map([[NAME, MANIFEST]]),
  });
  const step = {
    ...created,
    toolContext: { ...created.toolContext, reviewedPaths: async () => ['src/**', '!private'] },
  };
  const pull = { ...(await forge.pullRequest({ repository: 'acme/app', number: 1 }, work.signal)), generationId: 'g' };
  const issue = { number: 7, title: 'Count', body: 'Count them.', textHash: 'a' };
  const remarks = [{ by: 'ada', text: 'Why?', place: 'private/key.txt:1' }];
  const first = { ...(await createStateFromPull(pull, { issue, remarks }, forge, work.signal)), wanted };
  /** Continues until the model answers. */
  const converse = async (state: DeveloperState): Promise<DeveloperState> => {
    const reply = await askModel('write', CHANGE_FORM, state, step);
    assert.ok(reply.next === 'act' || reply.next === 'answer');
    if (reply.next === 'answer') return reply.state;
    const acted = await callWorkTools(reply.state.dialogue, reply.state, step, step.parts);
    assert.ok('conversation' in acted);
    return converse({ ...reply.state, dialogue: acted.conversation });
  };
  const listTexts = () => model.requests.at(-1)?.messages.map(({ text }) => text) ?? [];
  return { state: await converse(first), converse, listTexts };
}

suite('developer / shown code', () => {
  test('the prompt and read_diff show the reviewed commit, with all of the work but no excluded text', async () => {
    const { listTexts } = await startReview([calling('read_diff', {}), ANSWER], ['private/key.txt']);
    const [, prompt = '', , diff = ''] = listTexts();
    for (const text of [prompt, diff]) {
      assert.match(text, /The forge did not list all files.*-own test/s);
      assert.doesNotMatch(text, /classified|later\.txt|private\/ \(/);
    }
  });

  test('a follow-up shows a file with the edits that tools have made', async () => {
    const edit = calling('edit_file', { path: 'src/a.txt', edits: [{ search: 'old', replace: 'new' }] });
    const { state, converse, listTexts } = await startReview([edit, ANSWER, ANSWER]);
    await converse({ ...state, wanted: ['src/a.txt'] });
    assert.match(listTexts().at(-1) ?? '', /=== src\/a\.txt \(whole\)\nnew text/);
  });

  test('a long file is shown by its conflicts, and whole only if they are most of it', async () => {
    const { state, converse, listTexts } = await startReview([ANSWER, ANSWER]);
    const sides = {
      '1.txt': { old: LONG, ours: `ours\n${LONG}`, theirs: `theirs\n${LONG}` },
      '2.txt': { old: 'old\n', ours: LONG.slice(0, 5_000), theirs: undefined },
      'src/a.txt': { old: 'old\n', ours: 'ours\n', theirs: 'theirs\n' },
    };
    const files = Object.entries(sides).map(([path, each]) => ({
      path,
      code: mergeTexts(each).text ?? '',
      edits: [],
      madeBy: 'command' as const,
    }));
    assert.ok(state.review);
    const [head, tip, mergeBase] = ['b'.repeat(40), 'c'.repeat(40), 'a'.repeat(40)];
    const merge = { branch: 'main', head, tip, mergeBase, isConflict: true, seeds: 1, conflicts: Object.keys(sides) };
    const changes = [{ ...ANSWER.value, rest: [], files }];
    const next = await converse({ ...state, dialogue: undefined, changes, review: { ...state.review, merge } });
    const [, prompt = ''] = listTexts();
    assert.match(
      prompt,
      /=== 1\.txt \(lines 1 to 26\)\n<{7}.*\nours\n.*\n.*\ntheirs\n>{7}.*\n(some words.*\n){20}(?!some)/,
    );
    // A file that is shown in part must not be replaced whole.
    assert.deepEqual(next.dialogue?.seen, ['2.txt', 'src/a.txt']);
  });

  test('a file that a command rewrote is no longer known', async () => {
    const format = calling('run_command', { command: 'format', keepChanges: true });
    const write = calling('write_file', { path: 'src/a.txt', code: 'old text, extended\n' });
    const { listTexts } = await startReview([calling('read_file', { path: 'src/a.txt' }), format, write, ANSWER]);
    assert.match(listTexts().at(-1) ?? '', /you have not seen all of it/);
  });

  test('a file is known only while the prompt or a result holds its text', async () => {
    const paths = ['src/a.txt', './1.txt', '2.txt', '3.txt', '4.txt', '5.txt'];
    const { state } = await startReview(
      [...paths.map((path) => calling('read_file', { path })), ANSWER],
      ['src/a.txt'],
    );
    const isKnown = (path: string) => state.dialogue?.seen.includes(path);
    assert.deepEqual(['src/a.txt', '1.txt', '5.txt'].map(isKnown), [true, false, true]);
  });
});
