import assert from 'node:assert/strict';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DevNode } from '../../../daemon/commands/dev/plan.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import { DAY_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { IssueStory } from '../../e2e/issue-story.ts';
import { StoryMesh } from '../../e2e/story-mesh.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ENDED, FIRING, type Production } from './incidents.ts';
import { LESSON, scriptWeek } from './model.ts';
import { PULLS, type Pull, pathOf, sourceOf } from './pulls.ts';

const WAIT_MS = 120_000;
const DESCRIPTION = 'Customers have asked for this, because it saves them a call. I tested it by hand in staging.';
const BUILDERS = ['developer-general', 'product-owner-general'];

function node(name: string, role: DevNode['role'], cluster: string, generals: readonly string[] = []): DevNode {
  return { name, role, cluster, region: 'eu', generals, preferredPort: 0 };
}

const others = GENERALS.map(({ name }) => name).filter((name) => !BUILDERS.includes(name));
const INVESTIGATING = { tools: { kubernetes: { enabled: true } }, alerts: { repositories: ['acme/shop'] } };
const NODES = [
  node('aggregator', 'aggregator', 'production'),
  node('orchestrator', 'orchestrator', 'production'),
  { ...node('reviewers', 'general', 'production', others), overrides: INVESTIGATING },
  node('builders', 'general', 'staging', BUILDERS),
];

interface Setting {
  readonly dir: string;
  readonly production: Production;
}

/** Starts a mesh whose clocks are six days behind. */
export async function startWeek(dir: string, kubeconfig: string): Promise<StoryMesh> {
  await setClock(dir, 6 * DAY_MS);
  const variants = [{ name: 'usual' }, { name: 'thorough', generals: ['code-review', 'architecture'] }];
  const story = await StoryMesh.start({
    // GitHub refuses an App whose clock is wrong.
    as: 'token',
    names: ['rebate'],
    nodes: NODES,
    // Those of a test mesh are valid only today, and are not renewed.
    withoutCredentials: true,
    routes: [{ name: 'second-reviewer', match: { kind: 'pr_created' }, generals: ['code-review'], variants }],
    env: {
      KUBECONFIG: kubeconfig,
      CLOCK_FILE: join(dir, 'clock'),
      NODE_OPTIONS: `--import ${import.meta.resolve('./shifted-clock.ts')}`,
    },
    overrides: {
      node: { org: 'acme' },
      ingest: { github: { sweep: { hooks: [] } } },
      model: { budgets: { month: { usd: 5 } } },
    },
  });
  scriptWeek(story.model);
  return story;
}

/** Lives through the week up to today. Returns the subject of each pull request, by title. */
export async function playWeek(story: StoryMesh, setting: Setting): Promise<ReadonlyMap<string, string>> {
  const { dir, production } = setting;
  const merges: string[] = [];
  const subjects = new Map<string, string>();
  for (let daysAgo = 6; daysAgo >= 0; daysAgo--) {
    await setClock(dir, daysAgo * DAY_MS);
    if (daysAgo === 4) await teach(story);
    if (daysAgo === 2) await buildIssue(story);
    if (daysAgo === 1) await playEndedIncident(story, setting, daysAgo, merges);
    if (daysAgo === 0) {
      production.break(FIRING, Date.now(), merges.slice(-2));
      await production.notify(story.mesh, FIRING);
    }
    for (const pull of PULLS.filter((each) => each.daysAgo === daysAgo))
      subjects.set(pull.title, `acme/shop#${await playPull(story, pull, merges)}`);
    await awaitRest(story);
  }
  return subjects;
}

async function setClock(dir: string, behindMs: number): Promise<void> {
  await writeFile(join(dir, 'next'), String(behindMs));
  await rename(join(dir, 'next'), join(dir, 'clock'));
}

async function awaitRest({ lab, mesh }: StoryMesh): Promise<void> {
  const isAtRest = async () => {
    await lab.deliveries.idle();
    return (await mesh.status('aggregator')).events.open === 0;
  };
  await waitFor('all events to settle', isAtRest, WAIT_MS);
}

/** Adds the commit to `merges`, if the pull request is merged. */
async function playPull(story: StoryMesh, pull: Pull, merges: string[]): Promise<number> {
  const { lab } = story;
  const [author, path, branch] = [lab.as(pull.by), pathOf(pull), `work-${PULLS.indexOf(pull)}`];
  await author.push({ branch, files: { [path]: sourceOf(pull.defects) }, message: pull.title });
  const number = await author.openPull({ head: branch, title: pull.title, body: DESCRIPTION });
  const threads = () => lab.reviews.threads('acme/shop', number);
  await waitFor(`the review of ${pull.title}`, () => threads().length === pull.defects.length, WAIT_MS);
  if (!pull.isFixed) return number;
  await author.push({ branch, files: { [path]: sourceOf([]) }, message: 'Address the review' });
  await waitFor(`the fixes of ${pull.title}`, () => threads().every(({ isResolved }) => isResolved), WAIT_MS);
  merges.push(await author.merge(number));
  return number;
}

/** Objects to the newest remark. */
async function teach({ lab, mesh }: StoryMesh): Promise<void> {
  const { number, id } = lab.reviews.comments.at(-1) ?? assert.fail();
  await lab.as('alice').reply(number, Number(id), `That is wrong. ${LESSON}`);
  await waitFor('the lesson', async () => (await mesh.client('orchestrator').lessons())[0], WAIT_MS);
}

async function buildIssue(story: StoryMesh): Promise<void> {
  const issue = new IssueStory({ name: 'rebate', builder: 'developer', login: story.login }, story);
  for (const state of ['opened', 'answered', 'approved', 'built'] as const) {
    if (issue.acts(state)) await issue.act(state);
    await issue.follows(state);
  }
}

/** Its alerts end after 23 minutes. */
async function playEndedIncident(
  story: StoryMesh,
  { dir, production }: Setting,
  daysAgo: number,
  merges: readonly string[],
): Promise<void> {
  production.break(ENDED, Date.now() - daysAgo * DAY_MS, merges.slice(-2));
  await production.notify(story.mesh, ENDED);
  await awaitRest(story);
  const behindMs = daysAgo * DAY_MS - 21 * MINUTE_MS;
  await setClock(dir, behindMs);
  await production.notify(story.mesh, ENDED, Date.now() - behindMs);
}
