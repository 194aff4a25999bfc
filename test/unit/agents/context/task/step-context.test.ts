import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withDefinitions } from '../../../../../agents/context/prompts/definitions.ts';
import { createStepContext } from '../../../../../agents/context/task/step-context.ts';
import { parseDefinitions } from '../../../../../protocols/definitions/parse-definitions.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const release = { tag: 'v1', name: 'v1', draft: false, prerelease: false, url: '', body: '' };
const event = meshEvent({ type: 'com.github.release.published', kind: 'release_published', data: { release } });

for (const [settings, tag] of [
  ['output: chat', undefined],
  ['output: chat\ntools: [read_file, list_commits]', 'v1'],
  ['output: issue\ntools: [read_file]', 'v1'],
]) {
  test(`step context / for a release, ${JSON.stringify(settings)} reads ${tag ?? 'the default branch'}`, async () => {
    const { card, replica: journal, disk: tables, runtime, meter } = await startedNode('node');
    const file = { name: 'notes.md', text: `---\nwhen: release_published\n${settings}\n---\nReport.\n` };
    const base = { ...defaultParts(card), journal, tables, runtime, meter, templates: { render: String } };
    const parts = { ...base, ...withDefinitions(base, parseDefinitions([file]).definitions) };
    const general = { name: 'notes', specialisations: [], concurrency: 1, capacity: 1 };
    const { manifest, toolContext } = createStepContext(
      { general, event, signal: new AbortController().signal },
      parts,
    );
    assert.deepEqual([manifest.title, toolContext.tag], ['Notes', tag]);
  });
}
