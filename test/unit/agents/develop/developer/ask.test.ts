import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { createStepContext } from '../../../../../agents/context/task/step-context.ts';
import { askModel } from '../../../../../agents/develop/developer/ask.ts';
import { PLAN_FORM } from '../../../../../agents/develop/developer/form.ts';
import { createDeveloperState } from '../../../../../agents/develop/developer/state.ts';
import { Grammars } from '../../../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../../../daemon/adapters/git/retrieval/syntax.ts';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { ManifestSchema } from '../../../../../protocols/manifest.ts';
import type { Workspace } from '../../../../../roles/ports/code/workspace.ts';
import type { Customisation } from '../../../../../roles/ports/templates.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { countingMeter, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { ScriptedModel } from '../../../../fakes/scripted-model.ts';

const NAME = 'developer-general';
const TOKENS = 10_000;
const manifest = ManifestSchema.parse({
  name: NAME,
  title: 'Developer',
  specialisations: ['code'],
  looksAt: ['What is to be built'],
  tools: [],
  budget: { turns: 8, tokens: TOKENS, seconds: 300 },
});

const PLAN = { summary: 'Count.', kind: 'feature', files: [], tests: [], wants: [], confidence: 1, decline: null };
const FILES = { 'web/package.json': '{"scripts":{"test":"node --test"}}', 'web/a.js': '', 'test/a.test.js': '' };

async function asked(spent: number, { own = {} as Customisation, templates = loadTemplates() } = {}) {
  const model = new ScriptedModel({ value: PLAN });
  const self = cardOf('node', { offers: [NAME] });
  const [general] = self.generals;
  assert.ok(general);
  const state = createDeveloperState({ number: 7, title: 'Count', body: 'Count them.', textHash: 'a' }, 'main');
  const usage = { promptTokens: spent, completionTokens: 0, costUsd: 0 };
  const files = Object.entries(FILES).map(([path, text]) => ({
    path,
    hash: path,
    executable: false,
    read: async () => text,
  }));
  const workspace: Pick<Workspace, 'baseFiles' | 'findWriteObstacle'> = {
    baseFiles: async () => files,
    findWriteObstacle: async () => undefined,
  };
  const parts = {
    model,
    workspace: workspace as Workspace,
    syntax: new GrammarSyntax({ grammars: new Grammars() }),
    journal: new MemoryJournal(),
    tables: new MemoryDisk(),
    runtime: manualRuntime(),
    meter: countingMeter(),
    templates,
    customisations: new Map([[NAME, own]]),
    manifests: new Map([[NAME, manifest]]),
  };
  const work = { general, event: issueEvent(), signal: new AbortController().signal };
  const asking = askModel(
    'plan',
    PLAN_FORM,
    { ...state, usage },
    createStepContext(work, { ...defaultParts(self), ...parts }),
  );
  return { asking, requests: model.requests };
}

suite('developer / ask', () => {
  test('a call within the token budget of the session is made', async () => {
    const { asking, requests } = await asked(0);
    assert.partialDeepStrictEqual(await asking, { next: 'answer', answer: PLAN });
    assert.equal(requests.length, 1);
  });

  test('the prompt contains the conventions of the repository and the instructions of the organisation', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'mindmesh-own-'));
    t.after(() => rm(folder, { recursive: true }));
    await mkdir(join(folder, NAME));
    await writeFile(join(folder, NAME, 'prompt.hbs'), '{{base}}{{#if about.issue}}Issues are short.{{/if}}{{tools}}');
    const own: Customisation = { getDomainContext: ({ repository }) => `${repository} is old.` };
    const { asking, requests } = await asked(0, { own, templates: loadTemplates({ own: folder }) });
    await asking;
    const [system, user] = requests[0]?.messages.map(({ text }) => text) ?? [];
    assert.match(system ?? '', /\n\nacme\/app is old\.\nIssues are short\.$/);
    assert.match(
      user ?? '',
      /Its tests are run by npm test in web\/ and named test\/….test.js, in separate directories\.\n/,
    );
  });

  test('a template that only has the released variables gets the paths, the task and the fields of the form', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'mindmesh-own-'));
    t.after(() => rm(folder, { recursive: true }));
    await mkdir(join(folder, NAME));
    const released = 'languages tests conventions issue said code plan review feedback task'.split(' ');
    await writeFile(join(folder, NAME, 'code-user.hbs'), released.map((name) => `{{${name}}}`).join('\n'));
    const { asking, requests } = await asked(0, { templates: loadTemplates({ own: folder }) });
    await asking;
    assert.match(
      requests[0]?.messages[1]?.text ?? '',
      /\nweb\/: package\.json, a\.js\n.*Plan the change.*\n- wants: /s,
    );
  });

  test('a call that would exceed the token budget is not made', async () => {
    const { asking, requests } = await asked(TOKENS - 1_000);
    await assert.rejects(asking, (error) => hasCode(error, 'session-over-budget'));
    assert.deepEqual(requests, []);
  });
});
