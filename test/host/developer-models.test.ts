import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as z from 'zod';
import type { Model } from '../../roles/ports/model.ts';
import { OWNER } from '../fakes/general-node.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { type Mind, startModelServer } from '../support/model-servers/model-server.ts';
import { modelAt, SERVERS } from '../support/model-servers/servers.ts';
import { begun, finished, offered, withWorld } from './developer-world.ts';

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

// Most of the time is spent on the repository's tests, each in a sandbox. More at a time would only make each one late.
describe('a developer with each model server', { concurrency: 2 }, () => {
  for (const { id, dialect, settings } of BUILDERS) {
    it(`host / developer / ${id} / an approved issue is built`, async () => {
      await withWorld(async ({ event, model, pulls, boot, git }) => {
        const server = await startModelServer(dialect, behind(model));
        try {
          const disk = new MemoryDisk();
          const node = await boot(disk, 'work', undefined, modelAt(server, settings, manualRuntime()));
          await begun(event, node);
          await node.general.start();
          await node.general.offer(OWNER, offered(event));
          await finished(node, event, 110_000);
          assert.deepEqual(model.asked, ['plan', 'write', 'mend']);
          assert.equal(pulls.length, 1);
          assert.match(git('show', 'feature/9-a-mean-of-numbers:mean.js'), /\/ all\.length/);
        } finally {
          await server.close();
        }
      });
    });
  }
});
