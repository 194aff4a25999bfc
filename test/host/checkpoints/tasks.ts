// Also runs in the checkout of a release, so it imports values only from files that the release has too.
import { loadTemplates } from '../../../daemon/adapters/templates/templates.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { buildSlotId } from '../../../protocols/ids.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import { cardOf } from '../../fakes/cards.ts';
import { OutsideWorld } from '../../fakes/effect-world.ts';
import { pullRequestEvent } from '../../fakes/events.ts';
import { type BootOptions, bootGeneral, type GeneralNode, OWNER, offerOf, SECURITY } from '../../fakes/general-node.ts';
import { IssueWorld } from '../../fakes/issue-world.ts';
import { MemoryDisk } from '../../fakes/memory-disk.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { replyEvent } from '../../fakes/replies.ts';
import { ANSWER, type Said } from '../../fakes/scripted-model.ts';
import { BRANCH, begun, offered, PLAN, withWorld } from '../developer-world.ts';

/** A node that has not started yet, and the forge around it. */
export interface TaskWorld {
  readonly node: GeneralNode;
  /** The commit that the task builds on, if it differs between worlds. */
  readonly base: string;
  /** Starts the node and offers it the task. */
  begin(): Promise<unknown>;
  /** What people see of the task. */
  published(): string;
}

export interface ScriptedTask {
  /** The model's replies, in order. */
  readonly turns: readonly Said[];
  /** Matches the summary of the task's result, followed by what it has published. */
  readonly outcome: RegExp;
  inWorld<T>(model: Model, body: (world: TaskWorld) => Promise<T>): Promise<T>;
}

/** Only tools show these texts to the model. */
export const FILES: Readonly<Record<string, string>> = {
  'limit.js': 'export const LIMIT = 4711;\n',
  'size.js': 'export const SIZE = 1848;\n',
};

const call = (...calls: readonly (readonly [name: string, given: object])[]): Said => ({
  text: '',
  calls: calls.map(([name, given], index) => ({ id: `call-${index}`, name, arguments: JSON.stringify(given) })),
});
const READS = Object.keys(FILES).map((path) => call(['read_file', { path }]));

function createForge(): MemoryForge {
  const patch = '@@ -0,0 +1 @@\n+export const page = 1;';
  const changed = [{ path: 'src/page.ts', status: 'added' as const, additions: 1, deletions: 0, patch }];
  return new MemoryForge({ files: FILES, changed });
}

/** A general that comments on a forge in memory. */
function commenting(general: string, setUp: () => { event: MeshEvent } & Pick<BootOptions, 'forge'>) {
  return async <T>(model: Model, body: (world: TaskWorld) => Promise<T>): Promise<T> => {
    const { event, forge } = setUp();
    const comments = new OutsideWorld();
    const adapters = { comment: comments.adapter(), reply: comments.adapter() };
    const card = cardOf('node', { offers: [general] });
    const node = await bootGeneral({ card, model, forge, adapters, templates: loadTemplates() });
    const offer = offerOf({ event, eventId: event.id, general, slot: buildSlotId(general), subject: event.subject });
    return body({
      node,
      base: '',
      begin: () => node.general.start().then(() => node.general.offer(OWNER, offer)),
      published: () => comments.items.map((item) => JSON.stringify(item.body)).join('\n'),
    });
  };
}

const UNCLEAR = { needs_clarification: true, questions: ['Which limit?'], refined_description: '' };
const REPLY = { reply: 'The limit is safe.', isRemarkWrong: false, lesson: null };
const MEAN = 'export const mean = (all) => all.reduce((a, b) => a + b);\n';
const MEAN_TEST =
  "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { mean } from './mean.js';\n\ntest('mean', () => assert.equal(mean([1, 2, 6]), 3));\n";
const FINISHED = { files: [], tests: [], remove: [], commitMessage: 'Add the mean', notes: '', confidence: 0.9 };
const FIX = { search: 'a + b)', replace: 'a + b) / all.length' };
/** Without a test script, so that the tests start without npm. */
const PROJECT = {
  ...FILES,
  'package.json': '{"type":"module"}\n',
  'sum.test.js': "import { test } from 'node:test';\n\ntest('sum', () => {});\n",
};

async function developing<T>(model: Model, body: (world: TaskWorld) => Promise<T>): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>();
  await withWorld(async ({ boot, event, git, pulls }) => {
    const node = await boot(new MemoryDisk(), 'work', undefined, model);
    const begin = async () => {
      await begun(event, node);
      await node.general.start();
      return node.general.offer(OWNER, offered(event));
    };
    const published = () => pulls.map(({ text }) => `${text}\n${git('diff', 'main', BRANCH)}`).join('\n');
    resolve(await body({ node, base: git('rev-parse', 'main'), begin, published }));
  }, PROJECT);
  return promise;
}

export const TASKS: Readonly<Record<string, ScriptedTask>> = {
  review: {
    turns: [...READS, ANSWER],
    outcome: /^It was read\./,
    inWorld: commenting(SECURITY, () => ({ event: pullRequestEvent(), forge: createForge() })),
  },
  'product owner': {
    turns: [...READS, { value: UNCLEAR }],
    outcome: /1\. Which limit\?/,
    inWorld: commenting('product-owner-general', () => {
      const issues = new IssueWorld();
      const files = createForge();
      return { event: issues.opened(), forge: Object.assign(issues.forge(), { file: files.file.bind(files) }) };
    }),
  },
  conversation: {
    turns: [...READS, { value: REPLY }],
    outcome: /\n"The limit is safe\./,
    inWorld: commenting(SECURITY, () => ({
      event: replyEvent('/mindmesh ask Is the limit safe?', { kind: 'pr_commented' }, {}),
      forge: createForge(),
    })),
  },
  developer: {
    turns: [
      call(['read_file', { path: 'limit.js' }]),
      { value: PLAN },
      call(
        ['read_file', { path: 'size.js' }],
        ['write_file', { path: 'mean.js', code: MEAN }],
        ['write_file', { path: 'mean.test.js', code: MEAN_TEST }],
      ),
      // The test fails.
      { value: FINISHED },
      call(['edit_file', { path: 'mean.js', edits: [FIX] }]),
      { value: FINISHED },
    ],
    outcome: /These tests pass[\s\S]*\+export const mean = .* \/ all\.length;\n[\s\S]*\+test\('mean'/,
    inWorld: developing,
  },
};
