import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createStepContext } from '../../../../../agents/context/task/step-context.ts';
import { inferConventions } from '../../../../../agents/develop/developer/conventions.ts';
import { renderPrompt } from '../../../../../agents/develop/developer/prompts/first-prompt.ts';
import { createDeveloperState } from '../../../../../agents/develop/developer/state.ts';
import { analyseIssue } from '../../../../../agents/develop/product-owner/ask.ts';
import { readIssue } from '../../../../../agents/develop/product-owner/issue-snapshot.ts';
import { WORKFLOW_VARIABLES } from '../../../../../agents/runtime/eval/try-templates.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { countingMeter, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { ScriptedModel } from '../../../../fakes/scripted-model.ts';

const COMMON = ['general', 'node', 'repository', 'event', 'about', 'tools'];

/** Parts whose templates tell which names they were given. */
function listening() {
  const names = new Set<string>();
  const render = (_name: string, context: object) => {
    for (const name of Object.keys(context)) names.add(name);
    return '';
  };
  const stores = { journal: new MemoryJournal(), tables: new MemoryDisk() };
  const model = new ScriptedModel({ value: { word: 'yes' } });
  const parts = { ...stores, model, runtime: manualRuntime(), meter: countingMeter(), templates: { render } };
  return { parts, own: () => [...names].filter((name) => !COMMON.includes(name)).sort() };
}

function sceneOf(name: string) {
  const self = cardOf('node', { offers: [name] });
  const general = self.generals[0] ?? assert.fail('it offers none');
  return { self, context: { general, event: issueEvent(), signal: new AbortController().signal } };
}

test('generals / trial / templates of the developer are tried with their real variables', async () => {
  const { parts, own } = listening();
  const { self, context } = sceneOf('developer-general');
  const conventions = inferConventions({ paths: ['a.js'], text: () => undefined }, []);
  const state = createDeveloperState({ number: 7, title: 'Count', body: '', textHash: 'a' }, 'main');
  const content = {
    context: { paths: [], suites: [], conventions },
    guidelines: '',
    code: '',
    task: '',
    reviewChars: 0,
  };
  await renderPrompt(state, content, createStepContext(context, { ...defaultParts(self), ...parts }));
  assert.deepEqual(own(), [...(WORKFLOW_VARIABLES['developer-general'] ?? [])].sort());
});

test('generals / trial / templates of the product owner are tried with their real variables', async () => {
  const { parts, own } = listening();
  const { self, context } = sceneOf('product-owner-general');
  const reading = (await readIssue(context, undefined)) ?? assert.fail('the event is about no issue');
  await analyseIssue({ context, reading, known: undefined }, { ...defaultParts(self), ...parts }).catch(
    () => undefined,
  );
  assert.deepEqual(own(), [...(WORKFLOW_VARIABLES['product-owner-general'] ?? [])].sort());
});
