import assert from 'node:assert/strict';
import type { LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { parseEffectKey } from '../../protocols/effects/marker.ts';
import { ACCOUNTS, APP } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { FILES, IssueStory, REVIEWS, type Seen, STATES, type State, type StoryOptions } from './issue-story.ts';
import { ONE_OF_EACH, testMesh } from './mesh.ts';
import { QUESTION, scriptedGenerals } from './scripted-generals.ts';

const WAIT_MS = 60_000;
type Victim = 'general' | 'orchestrator' | 'aggregator';

export interface StoryMeshOptions {
  /** Identity of the mesh at GitHub. */
  readonly as: 'app' | 'token';
  /** Functions that a developer builds. Default: none; people build. */
  readonly names?: readonly string[];
  /** Folder with `story-agent`, which builds and documents in runs. Default: the developer builds without runs. */
  readonly agents?: string;
  /** Default: false, because the check of the story fails for no reason. */
  readonly isRepairing?: boolean;
  /** Default: one of each role. */
  readonly nodes?: readonly DevNode[];
  readonly routes?: readonly object[];
  readonly env?: Readonly<Record<string, string>>;
  /** Merged into the configuration of every node. */
  readonly overrides?: Readonly<Record<string, unknown>>;
  readonly withoutCredentials?: boolean;
  /** Polls with default settings instead of receiving webhooks, and polls this many quiet repositories too. */
  readonly polling?: { readonly quiet: number };
}

/**
 * A mesh with one daemon per role, a stand-in for GitHub that sends it all events, and a model that knows the story.
 */
export class StoryMesh {
  readonly lab: GitHubLab;
  readonly mesh: DevMesh;
  readonly model: LLMock;
  readonly login: string;
  readonly #end: () => Promise<void>;
  /** Called before each request of the mesh is processed. */
  onRequest: (method: string, path: string) => void = () => {};

  private constructor(
    parts: { readonly lab: GitHubLab; readonly mesh: DevMesh; readonly model: LLMock; readonly login: string },
    end: () => Promise<void>,
  ) {
    this.lab = parts.lab;
    this.mesh = parts.mesh;
    this.model = parts.model;
    this.login = parts.login;
    this.#end = end;
  }

  static async start({
    as,
    names = [],
    agents,
    nodes = ONE_OF_EACH,
    routes = [],
    env,
    overrides,
    isRepairing,
    withoutCredentials,
    polling,
  }: StoryMeshOptions): Promise<StoryMesh> {
    const login: string = as === 'app' ? APP.login : 'mesh-bot';
    let started: StoryMesh | undefined;
    const model = await scriptedGenerals(names);
    const quiet = Array.from({ length: polling?.quiet ?? 0 }, (_, index) => ({ name: `acme/quiet-${index}` }));
    const repositories = [{ name: 'acme/shop', files: FILES }, ...quiet];
    const lab = await startGitHubLab({
      repositories,
      observe: (request) => request.login === login && started?.onRequest(request.method, request.path),
    });
    const own = as === 'app' ? { app: { id: lab.app.id, privateKey: { env: 'OWN' } } } : { token: { env: 'OWN' } };
    const { mesh, end } = await testMesh({
      nodes,
      withoutCredentials,
      env: {
        ...env,
        OWN: as === 'app' ? lab.privateKey : ACCOUNTS['mesh-bot'].token,
        OPENAI_BASE_URL: `${model.url}/v1`,
        OPENAI_API_KEY: 'test',
        ...(agents !== undefined && { PATH: `${agents}:${process.env.PATH}` }),
      },
      overrides: {
        effects: { comments: 'on', reviews: 'on', labels: 'on', checks: 'on', pullRequests: 'on', merges: 'on' },
        approvals: { autoMerge: ['acme/*'] },
        github: { baseUrl: lab.url, throttle: polling !== undefined, ...own },
        ...(polling && { ingest: { poll: { repositories: repositories.map(({ name }) => name) } } }),
        ...(agents !== undefined && {
          jobs: { host: 'node', agent: 'story-agent' },
          runs: [{ repository: 'acme/*', from: ['issues', 'merges'], githubUser: 'octocat' }],
        }),
        // If people build, no general is asked to.
        routes: [
          ...routes,
          ...(isRepairing ? [] : [{ name: 'development-repair', enabled: false }]),
          ...(names.length === 0 ? [{ name: 'ready-for-dev', enabled: false }] : []),
        ],
        ...overrides,
      },
    });
    started = new StoryMesh({ lab, mesh, model, login }, end);
    mesh.startAll();
    await mesh.waitUntilReady();
    if (!polling) lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
    return started;
  }

  async stop(): Promise<void> {
    await this.#end();
    await this.lab.stop();
    await this.model.stop();
  }

  /** Kills a daemon in the middle of its reaction to an act, and starts it again. */
  async killing(victim: Victim, act: () => Promise<void>, isWriting = true): Promise<void> {
    const { lab, mesh } = this;
    const child = mesh.child(victim);
    const known = lab.deliveries.tries.length;
    const kill = () => child?.signal('SIGKILL');
    if (victim === 'general') {
      // The daemon never learns whether its write succeeded, but the stand-in processes the request anyway.
      this.onRequest = (method) => (isWriting && method === 'GET' ? undefined : kill());
      await act();
    } else {
      await act();
      await waitFor('the act to be told', () => lab.deliveries.tries.length > known, WAIT_MS);
      kill();
    }
    await this.restart(victim, child);
  }

  /** Waits until the process of a daemon has ended, and starts another. */
  async restart(victim: Victim, child: ReturnType<DevMesh['child']>): Promise<void> {
    const { lab, mesh } = this;
    await waitFor(`${victim} to be killed`, () => mesh.child(victim) !== child, WAIT_MS);
    this.onRequest = () => {};
    await lab.deliveries.idle();
    mesh.start(victim);
    await waitFor(`${victim} to be back`, async () => (await mesh.status(victim)).ready, WAIT_MS);
    // GitHub keeps undelivered events. Requesting them is the job of the sweeper, which has its own tests.
    lab.deliveries.again();
  }

  /** Returns all recorded keys once nothing is left to do. */
  async settled(): Promise<ReadonlySet<string>> {
    const { lab } = this;
    const client = this.mesh.client('orchestrator');
    const lines = await waitFor(
      'all events to settle',
      async () => {
        await lab.deliveries.idle();
        const taken = new Set(lab.deliveries.tries.filter((each) => each.status_code === 202).map(({ guid }) => guid));
        const all = await client.events({ limit: 1_000 });
        return all.length >= taken.size && all.every(({ state }) => state === 'done') ? all : undefined;
      },
      WAIT_MS,
    );
    const stories = await Promise.all(lines.map(({ eventId }) => client.explain(eventId)));
    return new Set(stories.flatMap(keysIn));
  }

  /** Plays the whole story, and checks that everything exists once at the end. */
  async tell(
    options: Omit<StoryOptions, 'login'>,
    through: (act: () => Promise<void>, state: State) => Promise<void> = (act) => act(),
  ): Promise<void> {
    const story = new IssueStory({ ...options, login: this.login }, this);
    for (const state of STATES) {
      if (story.acts(state)) await through(() => story.act(state), state);
      if (story.acts(state) || state === 'built') await story.follows(state);
    }
    await this.settled();
    const seen = await story.seen();
    // What is written on behalf of several generals appears after their event has ended.
    const told = await waitFor(
      'all that is seen to be recorded',
      async () => {
        const keys = await this.settled();
        return keysOf(seen).every((key) => keys.has(key)) ? keys : undefined;
      },
      WAIT_MS,
    );
    assertOnce(seen, told, options);
  }
}

function keysIn({ tasks, effects = [] }: ExplainView): string[] {
  return [...effects, ...tasks.flatMap((task) => task.effects ?? [])].map(({ key }) => key);
}

function keysOf({ onIssue, onPull, reviews, checks }: Seen): string[] {
  return [...[...onIssue, ...onPull, ...reviews].map((text) => parseEffectKey(text) ?? `no key in ${text}`), ...checks];
}

function assertOnce(seen: Seen, told: ReadonlySet<string>, { name, builder }: Omit<StoryOptions, 'login'>): void {
  const { onIssue, onPull, reviews, checks } = seen;
  const texts = [...onIssue, ...onPull, ...reviews];
  const keys = keysOf(seen);
  assert.equal(new Set(keys).size, keys.length, texts.join('\n---\n'));
  for (const key of keys) assert.ok(told.has(key), key);
  const isOfMesh = builder === 'developer' || builder === 'agent';
  assert.equal(checks.length, 1, 'quality assurance looks at each commit once');
  assert.deepEqual(reviews, [], 'nothing was found on a line');
  assertEach(onIssue, [
    QUESTION,
    '/mindmesh ok ',
    ...(isOfMesh ? [`Opened the draft pull request #${seen.pulls[0]}.`] : []),
  ]);
  const answer = isOfMesh ? ['It says so now.'] : [];
  const [summary = '', ...others] = REVIEWS;
  assertEach(onPull, [summary, `URL: <https://shop.example/${name}>`, ...answer]);
  for (const each of others) assert.match(onPull.find((text) => text.includes(summary)) ?? '', new RegExp(each));
  assert.deepEqual(seen.labels, [], 'the merge has closed the issue');
  assert.deepEqual([...seen.labelling].sort(), [
    'labeled needs-clarification',
    'labeled ready-for-dev',
    'unlabeled needs-clarification',
    'unlabeled ready-for-dev',
  ]);
  assert.equal(seen.pulls.length, 1);
  assert.equal(seen.branches.length, 1);
}

/** Checks that each text exists exactly once, and no others do. */
function assertEach(texts: readonly string[], expected: readonly string[]): void {
  for (const each of expected) {
    assert.equal(texts.filter((text) => text.includes(each)).length, 1, `${each}\n${texts.join('\n---\n')}`);
  }
  assert.equal(texts.length, expected.length, texts.join('\n---\n'));
}
