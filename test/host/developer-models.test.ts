import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import type { Model } from '../../roles/ports/models/model.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { ScriptedModel } from '../fakes/scripted-model.ts';
import { type Mind, startModelServer } from '../support/model-servers/model-server.ts';
import { modelAt, SERVERS } from '../support/model-servers/servers.ts';
import { changing, developWith, planning, whole } from './developer-script.ts';
import { BRANCH, withRepository } from './developer-world.ts';

const ANYTHING = z.unknown();

/**
 * Puts a test model behind a server: it sees only what is sent over the wire, and its answer is returned the same way.
 */
function behind(model: Model): Mind {
  return async ({ text, schema }) => {
    // Some servers get the form only as text, and none gets its name.
    const isPlan = schema === undefined ? !text.includes('"commitMessage"') : 'wants' in Object(schema.properties);
    const form = { name: isPlan ? 'plan' : 'change', schema: ANYTHING };
    const signal = new AbortController().signal;
    const { value } = await model.turn({ messages: [{ role: 'user', text }], form, modelClass: 'large', signal });
    return { value };
  };
}

/** The other servers differ from these mostly in tool calls, which this model does not make. */
const BUILDERS = SERVERS.filter(({ id }) => /^(OpenAI,|Mistral|Ollama|Anthropic)/.test(id));

const CODE = 'export const mean = (all) => all.reduce((a, b) => a + b) / all.length;';

for (const { id, dialect, settings } of BUILDERS) {
  test(`host / developer / ${id} / accepts the forms and tools of a developer, and an approved issue is built`, async () => {
    // Without tests, because running them does not depend on the server.
    await withRepository({ 'README.md': 'Numbers.\n' }, async (world) => {
      const model = new ScriptedModel(planning(), changing({ files: [whole('mean.js', `${CODE}\n`)] }));
      const server = await startModelServer(dialect, behind(model));
      try {
        await developWith(modelAt(server, settings, manualRuntime()), world);
        assert.deepEqual(
          model.requests.map(({ form }) => form?.name),
          ['plan', 'change'],
        );
        assert.deepEqual([world.pulls.length, world.git('show', `${BRANCH}:mean.js`)], [1, CODE]);
      } finally {
        await server.close();
      }
    });
  });
}
