import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { parseEffectKey } from '../../protocols/effects/marker.ts';
import { REVIEW_CHECK } from '../../protocols/work/review-state.ts';
import { APP } from '../support/github-lab/accounts.ts';
import type { GitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';

const run = promisify(execFile);
const WAIT_MS = 60_000;

/** The repository of the story, with tests that run. */
export const FILES = {
  'package.json': '{ "name": "shop", "type": "module", "scripts": { "test": "node --test" } }\n',
  'src/total.js': 'export const total = (prices) => prices.reduce((sum, price) => sum + price, 0);\n',
  'test/total.test.js': testOf('total', '[1, 2]', 3),
};

/** Findings of the two generals that object to the change. */
export const REVIEWS = ['Round the result', 'No limit on the input'] as const;

/** A check that fails at first. */
const LINT = 'lint';

/** A person's remark on a change that the mesh's developer made. */
export const REMARK = 'Say what it does.';

/** A person's answer below the issue. The issue text lacks this information, so the developer must read it here. */
export const ANSWER = 'All of them, a tenth.';

/** Acts of people and pipelines, in order. People only review changes that the mesh made. */
export const STATES = [
  'opened',
  'answered',
  'approved',
  'built',
  'reviewed',
  'failed',
  'checked',
  'merged',
  'deployed',
] as const;
export type State = (typeof STATES)[number];

export interface StoryOptions {
  /** Name of the function that the issue asks for. */
  readonly name: string;
  /** Author of the mesh's writes at GitHub. Default: its App. */
  readonly login?: string;
  /** Who makes the change. Default: a person. */
  readonly builder?: 'person' | 'developer' | 'agent';
  /** How long a reaction may take. Default: a minute. */
  readonly waitMs?: number;
}

export interface StoryParts {
  readonly lab: GitHubLab;
  readonly mesh: DevMesh;
}

/** Everything visible at the end, by type. */
export interface Seen {
  readonly onIssue: readonly string[];
  readonly onPull: readonly string[];
  readonly reviews: readonly string[];
  readonly checks: readonly string[];
  readonly labels: readonly string[];
  /** Label changes on the issue by the App, as GitHub reported them. */
  readonly labelling: readonly string[];
  readonly pulls: readonly number[];
  readonly branches: readonly string[];
}

/**
 * One issue on its way to production, at the stand-in for GitHub. Each state is an act of a person or a pipeline, and
 * ends when the mesh's reaction is visible. A person makes the change, unless the mesh has a developer that can.
 */
export class IssueStory {
  readonly #name: string;
  readonly #login: string;
  readonly #isBuiltByMesh: boolean;
  readonly #isBuiltByAgent: boolean;
  readonly #waitMs: number;
  readonly #parts: StoryParts;
  #issue = 0;
  #pull = 0;
  #sha = '';

  constructor({ name, login = APP.login, builder = 'person', waitMs = WAIT_MS }: StoryOptions, parts: StoryParts) {
    this.#name = name;
    this.#login = login;
    this.#isBuiltByMesh = builder !== 'person';
    this.#isBuiltByAgent = builder === 'agent';
    this.#waitMs = waitMs;
    this.#parts = parts;
  }

  /**
   * Whether this state needs an act: what the mesh builds follows from the approval, and people only review such
   * changes.
   */
  acts(state: State): boolean {
    return state === 'built' ? !this.#isBuiltByMesh : state !== 'reviewed' || this.#isBuiltByMesh;
  }

  /** Performs the act of a state. */
  async act(state: State): Promise<void> {
    const { lab } = this.#parts;
    const alice = lab.as('alice');
    const issue = this.#issue;
    switch (state) {
      case 'opened':
        // An agent's pull request gets the title of its issue, and release notes follow that.
        this.#issue = await alice.openIssue({
          title: `${this.#isBuiltByAgent ? 'feat: ' : ''}A ${this.#name} for totals`,
          body: 'There should be one.',
        });
        return;
      case 'answered':
        await alice.comment(issue, ANSWER);
        return;
      case 'approved':
        await alice.comment(issue, '/mindmesh ok');
        return;
      case 'built':
        await alice.push({ branch: this.#branch, files: changeFor(this.#name), message: `Add ${this.#name}` });
        await alice.openPull({
          head: this.#branch,
          title: `feat: ${this.#name} for totals`,
          body: `Closes #${issue}`,
        });
        return;
      case 'reviewed': {
        const comments = [{ path: `src/${this.#name}.js`, line: 1, body: REMARK }];
        await lab.as('bob').review(this.#pull, { event: 'REQUEST_CHANGES', body: 'One thing.', comments });
        return;
      }
      case 'failed':
        await lab.as('linter').check(this.#sha, { name: LINT, conclusion: 'failure' });
        return;
      case 'checked': {
        const conclusion = (await this.#testsPass()) ? 'success' : 'failure';
        // Each App that checks has its own suite.
        await lab.as('linter').check(this.#sha, { name: LINT, conclusion: 'success' });
        await lab.as('ci').check(this.#sha, { name: 'npm test', conclusion });
        return;
      }
      case 'merged':
        // A developer's pull request is merged automatically once a member has approved it.
        if (this.#isBuiltByMesh) await lab.as('bob').review(this.#pull, { event: 'APPROVE' });
        else await alice.merge(this.#pull);
        return;
      case 'deployed':
        await lab.as('ci').deploy('main', 'production', { state: 'success', environment_url: this.#page });
        return;
    }
  }

  /** Resolves when the mesh's reaction is visible. */
  async follows(state: State): Promise<void> {
    try {
      await waitFor(`what follows when it was ${state}`, () => this.#hasFollowed(state), this.#waitMs);
    } catch (cause) {
      throw new Error(`after "${state}" the story stopped at ${await this.#describe()}`, { cause });
    }
  }

  /** Returns the pull request, its comments and the stories of the events that have not ended. */
  async #describe(): Promise<string> {
    const client = this.#parts.mesh.client('orchestrator');
    const events = (await client.events({ limit: 1_000 })).filter(({ state }) => state !== 'done');
    const open = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
    const undelivered = this.#parts.lab.deliveries.tries
      .filter(({ status_code: code }) => code < 200 || code >= 300)
      .map(({ event, action, status_code: code }) => `${event} ${action}: ${code}`);
    if (this.#pull === 0) {
      const isOwn = ({ subject }: { readonly subject: string }) => subject === `acme/shop#${this.#issue}`;
      const approvals = (await client.approvals({ all: true })).filter(isOwn);
      const seen = (await client.events({ limit: 1_000 }))
        .filter(isOwn)
        .map(({ kind, actor }) => `${kind} by ${actor}`);
      return JSON.stringify({ open, undelivered, seen, approvals, comments: await this.#comments(this.#issue) });
    }
    const { draft, head } = await this.#pullNow();
    const comments = await this.#comments(this.#pull);
    return JSON.stringify({ draft, head: Object(head).sha, checked: this.#sha, comments, open, undelivered });
  }

  async #hasFollowed(state: State): Promise<boolean> {
    switch (state) {
      case 'opened':
        return (await this.#labels()).join() === 'needs-clarification';
      case 'answered':
        return (await this.#labels()).join() === 'ready-for-dev' && (await this.#approval()) === 'open';
      case 'approved':
        return (await this.#approval()) === 'approved';
      case 'built':
        return (await this.#findPull()) && (await this.#isReviewed());
      case 'reviewed':
        // The following checks concern its newest commit.
        return (await this.#findPull()) && (await this.#isSaid(`In \`${this.#sha.slice(0, 7)}\``));
      case 'failed':
        return this.#hasSeenChecks('failed');
      case 'checked':
        return !(await this.#pullNow()).draft && (await this.#hasSeenChecks('passed'));
      case 'merged':
        return (await this.#pullNow()).merged === true;
      case 'deployed':
        return this.#isSaid(this.#page);
    }
  }

  /** The mesh posts nothing about checks, so only `explain` shows their verdict. */
  async #hasSeenChecks(verdict: 'failed' | 'passed'): Promise<boolean> {
    const client = this.#parts.mesh.client('orchestrator');
    const events = (await client.events({ limit: 1_000 })).filter(({ kind }) => kind === 'check_completed');
    const views = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
    const summary = `Checks on #${this.#pull}: ${verdict}.`;
    return views.some(({ tasks }) => tasks.some(({ result }) => result?.answer.summary === summary));
  }

  /** Returns everything that exists once nothing is left to do. */
  async seen(): Promise<Seen> {
    const { lab } = this.#parts;
    const pulls = await lab.as('alice').all('GET /repos/{owner}/{repo}/pulls', { state: 'all' });
    const refs = await lab.bare().refs();
    const own = (pull: object) => Object(pull).head?.ref === this.#branch;
    return {
      onIssue: await this.#comments(this.#issue),
      onPull: await this.#comments(this.#pull),
      reviews: this.#reviews(),
      checks: await this.#checks(),
      labels: await this.#labels(),
      labelling: this.#labelling(),
      pulls: pulls.filter(own).map(({ number }) => Number(number)),
      branches: [...refs.keys()].filter((ref) => ref === `refs/heads/${this.#branch}`),
    };
  }

  get #branch(): string {
    if (this.#isBuiltByAgent) return `feature/issue-${this.#issue}-implementation`;
    return this.#isBuiltByMesh ? `feature/${this.#issue}-a-${this.#name}-for-totals` : `feature/${this.#name}`;
  }

  get #page(): string {
    return `https://shop.example/${this.#name}`;
  }

  async #findPull(): Promise<boolean> {
    const pulls = await this.#parts.lab.as('alice').all('GET /repos/{owner}/{repo}/pulls', { state: 'all' });
    const { number = 0, head } = pulls.find((pull) => Object(pull.head).ref === this.#branch) ?? {};
    this.#pull = Number(number);
    this.#sha = String(Object(head).sha);
    return this.#pull > 0;
  }

  async #isReviewed(): Promise<boolean> {
    const said = [...this.#reviews(), ...(await this.#comments(this.#pull))].join('\n');
    return REVIEWS.every((title) => said.includes(title)) && (await this.#checks()).length >= 1;
  }

  async #isSaid(text: string): Promise<boolean> {
    return (await this.#comments(this.#pull)).some((body) => body.includes(text));
  }

  #pullNow() {
    const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';
    return this.#parts.lab.as('alice').request(route, { pull_number: this.#pull });
  }

  /** Runs the repository's tests at the commit, like a pipeline. */
  async #testsPass(): Promise<boolean> {
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-ci-'));
    try {
      await run('git', ['clone', '--quiet', this.#parts.lab.gitUrl('acme/shop'), dir]);
      await run('git', ['-C', dir, 'checkout', '--quiet', this.#sha]);
      // Without our environment: a nested test run would report to the outer one.
      return await run(process.execPath, ['--test'], { cwd: dir, env: {} }).then(
        () => true,
        () => false,
      );
    } finally {
      await rm(dir, { recursive: true, force: true });
    }
  }

  async #approval(): Promise<string | undefined> {
    const lines = await this.#parts.mesh.client('orchestrator').approvals({ all: true });
    return lines.find(({ subject }) => subject === `acme/shop#${this.#issue}`)?.state;
  }

  async #labels(): Promise<string[]> {
    const { labels } = await this.#parts.lab
      .as('alice')
      .request('GET /repos/{owner}/{repo}/issues/{issue_number}', { issue_number: this.#issue });
    return (labels as { name: string }[]).map(({ name }) => name);
  }

  async #comments(number: number): Promise<string[]> {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const all = await this.#parts.lab.as('alice').all(route, { issue_number: number });
    return all.filter(({ user }) => Object(user).login === this.#login).map(({ body }) => String(body));
  }

  #reviews(): string[] {
    const all = this.#parts.lab.reviews.reviews.filter(
      // A reply in a thread comes in a review without text.
      ({ number, by, body, state }) =>
        number === this.#pull && by.login === this.#login && (body !== '' || state === 'PENDING'),
    );
    return all.map(({ body, state }) => (state === 'PENDING' ? 'pending' : body));
  }

  /** Returns the keys of the generals' check runs, or of the statuses that replace them without an App. */
  async #checks(): Promise<string[]> {
    const alice = this.#parts.lab.as('alice');
    const commit = '/repos/{owner}/{repo}/commits/{ref}';
    const { check_runs } = await alice.request(`GET ${commit}/check-runs`, { ref: this.#sha, filter: 'all' });
    const runs = (check_runs as { name: string; output: { summary: string } }[]).filter(
      ({ name }) => name !== REVIEW_CHECK,
    );
    const statuses = await alice.all(`GET ${commit}/statuses`, { ref: this.#sha });
    return [
      ...runs.flatMap(({ output }) => parseEffectKey(output.summary) ?? []),
      ...statuses
        .filter(({ context }) => context !== REVIEW_CHECK)
        .map((status) => new URL(String(status.target_url)).hash.slice(1)),
    ];
  }

  #labelling(): string[] {
    const told = new Map<string, string>();
    for (const { event, action, guid, body } of this.#parts.lab.deliveries.tries) {
      const { issue, label, sender } = JSON.parse(body);
      if (event !== 'issues' || label === undefined || issue.number !== this.#issue) continue;
      if (sender.login === this.#login) told.set(guid, `${action} ${label.name}`);
    }
    return [...told.values()];
  }
}

/** Returns the change that the issue asks for. */
export function changeFor(name: string): Record<string, string> {
  return {
    [`src/${name}.js`]: `export const ${name} = (prices) => prices.reduce((sum, price) => sum + price, 0) * 0.9;\n`,
    [`test/${name}.test.js`]: testOf(name, '[10, 20]', 27),
  };
}

function testOf(name: string, given: string, expected: number): string {
  return [
    "import assert from 'node:assert/strict';",
    "import { test } from 'node:test';",
    `import { ${name} } from '../src/${name}.js';`,
    `test('${name}', () => assert.equal(${name}(${given}), ${expected}));`,
    '',
  ].join('\n');
}
