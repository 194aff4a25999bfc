import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { computeEventTextHash } from '../../agents/develop/tables/development-rule.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../daemon/adapters/git/retrieval/syntax.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import type { PackageKinds } from '../../daemon/adapters/sandbox/workspace/packages/ecosystems.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { PullRequestBodySchema } from '../../protocols/effects/effect-bodies.ts';
import { effectKey } from '../../protocols/effects/effects.ts';
import { withMarker } from '../../protocols/effects/marker.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId, buildSlotId } from '../../protocols/ids.ts';
import type { EffectAdapters } from '../../roles/ports/effects.ts';
import type { Forge, ForgeComment, ForgePullRequest, ForgeReview } from '../../roles/ports/forge/forge.ts';
import type { Model, TurnReply, TurnRequest } from '../../roles/ports/models/model.ts';
import { BlobSync } from '../../roles/replica/sync/blob-sync.ts';
import { PULL_REQUEST_EFFECT } from '../../roles/replica/tables/developed-pulls.ts';
import { approvalRecord, codeGenerationRecord } from '../fakes/agent-records.ts';
import { cardOf, peerNamed } from '../fakes/cards.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { FakeNetwork } from '../fakes/fake-mesh.ts';
import type { BootOptions } from '../fakes/general-node.ts';
import { bootGeneral, type Death, type GeneralNode, OWNER, offerOf, recordsOn } from '../fakes/general-node.ts';
import { IssueWorld } from '../fakes/issue-world.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import type { MemoryDisk } from '../fakes/memory-disk.ts';
import { distributionRecord } from '../fakes/records.ts';
import { replyWith } from '../fakes/scripted-model.ts';
import { bareBranchEffect } from '../support/bare-branch-effect.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';

const GENERAL = 'developer-general';
/** Branch of the issue that all these tests use. */
export const BRANCH = 'feature/9-a-mean-of-numbers';
const FILES = {
  'package.json': '{"scripts":{"test":"node --test"},"type":"module"}\n',
  'sum.js': 'export const sum = (a, b) => a + b;\n',
};
const TEST =
  "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { mean } from './mean.js';\n\ntest('mean', () => assert.equal(mean([1, 2, 6]), 3));\n";
export const PLAN = {
  summary: 'There will be a median.',
  kind: 'feature',
  files: [{ path: 'mean.js', action: 'create', what: 'The mean.' }],
  tests: [{ path: 'mean.test.js', what: 'It is the mean.' }],
  wants: ['sum.js'],
  confidence: 0.9,
};
const CHANGE = { files: [], tests: [], remove: [], commitMessage: 'Add the mean', notes: '', confidence: 0.9 };
const WRONG = {
  ...CHANGE,
  notes: 'There is a mean. @octocat',
  files: [
    {
      path: 'mean.js',
      code: "import { sum } from './sum.js';\n\nexport const mean = (all) => all.reduce(sum);\n",
      edits: [],
    },
  ],
  tests: [{ path: 'mean.test.js', code: TEST, edits: [] }],
};
const MENDED = {
  ...CHANGE,
  files: [
    { path: 'mean.js', code: null, edits: [{ search: 'all.reduce(sum)', replace: 'all.reduce(sum) / all.length' }] },
  ],
};

const MEAN = "import { sum } from './sum.js';\n\nexport const mean = (all) => all.reduce(sum) / all.length;\n";

/** A reviewer's request; the first answer to it breaks the tests. */
export const REMARK = 'An empty list has a mean of 0.';
const ANSWER = {
  ...CHANGE,
  commitMessage: 'The mean of nothing is 0',
  notes: 'mean.js:3: it is 0 now.',
  files: [{ path: 'mean.js', code: null, edits: [{ search: '(all) =>', replace: '(all) => all.length > 0 ? 0 :' }] }],
};
const RIGHT = {
  ...ANSWER,
  files: [{ path: 'mean.js', code: null, edits: [{ search: 'all.length > 0', replace: 'all.length === 0' }] }],
};
const WORDS = { ...CHANGE, notes: 'The sum is another function.' };
const LATER = { ...CHANGE, rest: ['mean.js'] };

/** A table that makes a change larger than any record. */
export const LARGE = {
  path: 'table.js',
  code: `export const TABLE = [\n${"  'a line of it',\n".repeat(16_000)}];\n`,
  edits: [],
};

/** Writes a wrong change first, and fixes it after seeing the test results. */
class Beginner implements Model {
  readonly asked: string[] = [];
  /** Writes much more than necessary. */
  isThorough = false;
  /** Has no room for the tests next to the code. */
  isBrief = false;
  /** Never finishes. */
  isEndless = false;
  /** Never learns. */
  isStubborn = false;
  /** Called while it is thinking. */
  onAsked = () => {};

  async turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>> {
    const prompt = request.messages.map(({ text }) => text).join('\n');
    const isFailing = prompt.includes('the tests exited with code');
    const isFurther =
      prompt.includes('<<<REVIEW') || prompt.includes('An earlier version of this issue is already implemented');
    const [asked, value] =
      isFurther && request.form?.name !== 'plan'
        ? this.#answer(prompt, isFailing)
        : ([request.form?.name === 'plan' ? 'plan' : this.#wanted(prompt, isFailing), undefined] as const);
    this.asked.push(asked);
    if (this.isEndless && asked !== 'plan') throw new MeshError('model-cut', { model: 'a-model', limit: 500 });
    if (asked === 'answer') this.onAsked();
    const written = this.isThorough ? { ...WRONG, files: [...WRONG.files, LARGE] } : WRONG;
    const write = this.isBrief ? { ...WRONG, tests: [], rest: ['mean.test.js'] } : written;
    const rest = { ...WRONG, files: [] };
    return replyWith(request, {
      value: value ?? { plan: PLAN, write, rest, mend: this.isStubborn ? WRONG : MENDED }[asked],
    });
  }

  #wanted(prompt: string, isFailing: boolean) {
    if (isFailing) return 'mend';
    return prompt.includes('Still to come: mean.test.js.') ? 'rest' : 'write';
  }

  #answer(prompt: string, isFailing: boolean) {
    if (!prompt.includes(REMARK)) return ['answer', WORDS] as const;
    if (this.isBrief && !isFailing && !prompt.includes('Still to come: mean.js.')) return ['answer', LATER] as const;
    return isFailing ? (['mend', RIGHT] as const) : (['answer', ANSWER] as const);
  }
}

export type DeveloperWorld = Awaited<ReturnType<typeof makeWorld>>;

/** Runs `body` with a repository of exactly these files, with its packages installed. */
export async function withRepository(
  files: Readonly<Record<string, string>>,
  body: (world: DeveloperWorld) => Promise<void>,
): Promise<void> {
  needTool('git');
  needTool('bwrap');
  const world = await makeWorld(files, 'all');
  try {
    await body(world);
  } finally {
    await world.close();
  }
}

/** @param more additional files of the repository */
export async function withWorld(
  body: (world: DeveloperWorld) => Promise<void>,
  more: Readonly<Record<string, string | Buffer>> = {},
): Promise<void> {
  needTool('git');
  needTool('bwrap');
  const world = await makeWorld({ ...FILES, ...more });
  try {
    await body(world);
  } finally {
    await world.close();
  }
}

async function makeWorld(files: Readonly<Record<string, string | Buffer>>, packages: PackageKinds = 'none') {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-developer-'));
  const bare = makeBareRepository(dir, 'acme/app', files);
  const server = await startGitServer(dir);
  const issues = new IssueWorld({ title: 'A mean of numbers', body: 'Beside the sum.' });
  const pulls: { head: string; title: string; text: string; draft: boolean; body: string }[] = [];
  const said: { reviews: ForgeReview[]; comments: ForgeComment[] } = { reviews: [], comments: [] };
  const git = (...args: string[]) => execFileSync('git', ['-C', bare, ...args], { encoding: 'utf8' }).trim();
  const adapters: EffectAdapters = {
    ...issues.adapters(),
    branch: bareBranchEffect(bare),
    'pull-request': {
      class: 'exact',
      create: async ({ head }, marker, given) => {
        const known = pulls.findIndex((pull) => pull.head === head);
        const pull = PullRequestBodySchema.parse(given);
        if (known === -1) pulls.push({ head: String(head), ...pull, body: withMarker(pull.text, marker) });
        return {
          outcome: known === -1 ? 'created' : 'exists',
          ref: { id: String(known === -1 ? pulls.length : known + 1) },
        };
      },
    },
  };
  const grammars = new Grammars();
  const labeled = issues.labeled('ready-for-dev');
  const event: MeshEvent = { ...labeled, data: { ...labeled.data, defaultBranch: 'main' } };
  const model = new Beginner();
  const first: { state: ForgePullRequest['state'] } = { state: 'open' };
  /** Returns the first pull request in its current state. */
  const pullNow = (): ForgePullRequest => {
    const { head = '', title = '', body = '', draft = true } = pulls[0] ?? {};
    return {
      repository: 'acme/app',
      number: 1,
      title,
      body,
      ...first,
      draft,
      merged: false,
      author: 'my-mesh[bot]',
      association: 'NONE',
      labels: [],
      url: '',
      base: { ref: 'main', sha: git('rev-parse', 'main') },
      head: { ref: head, sha: git('rev-parse', head), repository: 'acme/app' },
    };
  };
  const forge: Forge = Object.assign(issues.forge(), {
    permission: async ({ login }: { readonly login: string }) => (login === 'mallory' ? 'read' : 'write'),
    pullRequest: async () => pullNow(),
    reviews: async () => ({ items: said.reviews, cut: false }),
    reviewComments: async () => ({ items: said.comments, cut: false }),
    tip: async () => pullNow().head.sha,
    changedFiles: async () => {
      const diff = (...args: string[]) => git('diff', `main...${pullNow().head.ref}`, ...args);
      const items = diff('--name-only')
        .split('\n')
        .map((path) => ({ path, patch: diff('--', path).replace(/^.*?(?=^@@)/ms, '') }));
      return { items: items.map((file) => ({ ...file, status: 'added', additions: 1, deletions: 0 })), cut: false };
    },
  } satisfies Partial<Forge>);
  /** Adds a person's review with one remark on a line. */
  const reviewed = (text: string, fields: Partial<MeshEvent> = {}): MeshEvent => {
    const { head, body, title, author } = pullNow();
    const id = String(said.reviews.length + 1);
    const by = { author: fields.actor ?? 'ada', association: fields.authorassociation ?? 'MEMBER', isBot: false };
    said.reviews.push({ id, ...by, state: 'changes-requested', body: 'One thing.', sha: head.sha });
    const place = { path: 'mean.js', line: 3, createdAt: '2026-01-02T03:04:05Z' };
    said.comments.push({ id: `${id}1`, ...by, body: text, reviewId: id, ...place });
    const event = pullRequestEvent({ number: 1, head, body, title, author }, { actor: 'ada', ...fields });
    const review = { id: Number(id), state: 'changes_requested', body: 'One thing.', author: by.author, url: '' };
    const about = {
      id: buildEventId('github', `review-${id}`),
      kind: 'review_submitted',
      subject: 'acme/app#1',
    } as const;
    return { ...event, ...about, data: { ...event.data, review } };
  };
  /** Creates the pull request of a developer that was right immediately. */
  const offer = async () => {
    const marker = { hops: 1, key: effectKey(event.id, buildSlotId(GENERAL), PULL_REQUEST_EFFECT) };
    const files = [
      { path: 'mean.js', text: MEAN },
      { path: 'mean.test.js', text: TEST },
    ];
    const author = { name: 'developer', email: 'developer@example.org' };
    const commit = { parent: git('rev-parse', 'main'), message: 'Add the mean', author, at: event.time, files };
    const branch = bareBranchEffect(bare);
    await branch.create({ branch: BRANCH }, marker, { expected: null, commit }, new AbortController().signal);
    const text = 'Closes #9';
    pulls.push({ head: BRANCH, title: 'Add the mean', text, draft: true, body: withMarker(text, marker) });
    return codeGenerationRecord(1, {
      generationId: marker.key,
      conversationId: event.subject,
      prNumber: 1,
      status: 'pr_created',
      filesChanged: ['mean.js'],
      testsGenerated: ['mean.test.js'],
    });
  };
  const blobs = new BlobSync({
    store: new MemoryBlobs(),
    runtime: manualRuntime(),
    mesh: new FakeNetwork().mesh(peerNamed('node')),
  });
  const boot = (disk: MemoryDisk, folder: string, death?: Death, mind: Model = model, options: BootOptions = {}) =>
    bootGeneral({
      blobs,
      disk,
      model: mind,
      adapters,
      forge,
      templates: loadTemplates(),
      card: cardOf('node', { offers: [GENERAL] }),
      workshop: {
        syntax: new GrammarSyntax({ grammars }),
        workspaces: new GitWorkspaces(
          { dir: join(dir, folder), siteUrlOf: () => server.url, packages },
          { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined },
        ),
      },
      ...(death && { death }),
      ...options,
    });
  const close = async () => {
    await server.close();
    await rm(dir, { recursive: true });
  };
  return { dir, bare, forge, issues, pulls, first, event, model, reviewed, offer, boot, git, close };
}

const textHash = (event: MeshEvent) => computeEventTextHash(event) ?? '';
export const offered = (event: MeshEvent) =>
  offerOf({ event, eventId: event.id, general: GENERAL, slot: buildSlotId(GENERAL), subject: event.subject });

/** Records that the development was decided, and that a member approved the issue. */
export async function begun(event: MeshEvent, node: GeneralNode): Promise<void> {
  const { subject, id: eventId } = event;
  const slots = [{ slot: buildSlotId(GENERAL), general: GENERAL, candidates: [] }];
  const development = { textHash: textHash(event) };
  await node.replica.append(distributionRecord(1, [], { eventId, subject, slots, development }));
  await node.replica.append(approvalRecord(1, { subject, textHash: textHash(event) }));
}

export const doneIn = async (disk: MemoryDisk, { id } = { id: '' }) =>
  (await recordsOn(disk)).find((record) => record.type === 'done' && (id === '' || record.eventId === id));

/** Waits until the node has finished its task. If it does not, the failure shows what the node did and logged. */
export const finished = (node: GeneralNode, event?: MeshEvent, deadlineMs = 60_000) =>
  waitFor(
    'the task is done',
    async () => {
      const done = await doneIn(node.disk, event);
      if (done !== undefined) return done;
      const actions = (await recordsOn(node.disk)).map((record) =>
        record.type === 'action' ? [record.actionType, record.payload] : record.type,
      );
      throw new Error(inspect({ actions, notes: node.notes, lines: node.runtime.lines }, { depth: 6 }));
    },
    deadlineMs,
  );

/** Starts the node that develops the approved issue. */
export async function building(
  { event, boot }: Pick<DeveloperWorld, 'event' | 'boot'>,
  disk: MemoryDisk,
): Promise<GeneralNode> {
  const node = await boot(disk, 'first');
  await begun(event, node);
  await node.general.start();
  await node.general.offer(OWNER, offered(event));
  return node;
}

/** Sets up a finished development: its branch, its pull request and their records. */
export async function developed({ event, boot, offer }: DeveloperWorld, disk: MemoryDisk): Promise<GeneralNode> {
  const node = await boot(disk, 'first');
  await begun(event, node);
  await node.replica.append(await offer());
  await node.general.start();
  return node;
}
