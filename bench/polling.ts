import { setTimeout } from 'node:timers/promises';
import { MAX_POLLED_REPOSITORIES } from '../daemon/node/config/sections/poll.ts';
import { IssueStory } from '../test/e2e/issue-story.ts';
import { StoryMesh } from '../test/e2e/story-mesh.ts';
import { waitFor } from '../test/support/wait-for.ts';
import type { BenchOptions } from './options.ts';

/** How long people and CI take for each act. The times differ, so that the acts meet every phase of a round. */
const DELAYS_MS = { answered: 21_000, approved: 27_000, reviewed: 33_000, checked: 39_000, merged: 45_000 } as const;
/** The stand-in counts even the conditional requests of an App, so the large setup has a token. */
const SETUPS = [
  { as: 'app', repositories: 1 },
  { as: 'token', repositories: MAX_POLLED_REPOSITORIES },
] as const;
const MAX_REVIEW_START_MS = 5_000;
const WAIT_MS = 300_000;
const NAME = 'rebate';

type Setup = (typeof SETUPS)[number];
export type PollingStage = keyof typeof DELAYS_MS | 'reviewStart';

export interface PollingReport {
  readonly case: 'polling';
  readonly setups: readonly (Setup & { readonly waitsMs: Readonly<Partial<Record<PollingStage, number>>> })[];
  readonly failures: readonly string[];
}

/** Takes an issue to its merge in meshes that poll with default settings. */
export async function runPolling({ tell }: Pick<BenchOptions, 'tell'>): Promise<PollingReport> {
  // The meshes mostly wait, so they run side by side.
  const setups = await Promise.all(SETUPS.map(async (setup) => ({ ...setup, waitsMs: await timeStory(setup, tell) })));
  const failures = setups
    .filter(({ waitsMs }) => !(Number(waitsMs.reviewStart) <= MAX_REVIEW_START_MS))
    .map(({ as, waitsMs }) => `${as}: the review of the mesh's pull request started after ${waitsMs.reviewStart} ms`);
  return { case: 'polling', setups, failures };
}

async function timeStory({ as, repositories }: Setup, tell: BenchOptions['tell']) {
  await using stack = new AsyncDisposableStack();
  const started = await StoryMesh.start({ as, names: [NAME], polling: { quiet: repositories - 1 } });
  const mesh = stack.adopt(started, (each) => each.stop());
  let [isPolling, openedAt] = [false, Number.NaN];
  mesh.onRequest = (method, path) => {
    isPolling ||= method === 'GET' && path.endsWith('/shop/issues');
    if (method === 'POST' && path.endsWith('/pulls')) openedAt = Date.now();
  };
  await waitFor('the first poll', () => isPolling, WAIT_MS);
  const story = new IssueStory({ name: NAME, login: mesh.login, builder: 'developer', waitMs: WAIT_MS }, mesh);
  await story.act('opened');
  await story.follows('opened');

  const waitsMs: Partial<Record<PollingStage, number>> = {};
  const time = async (state: keyof typeof DELAYS_MS) => {
    await setTimeout(DELAYS_MS[state]);
    await story.act(state);
    const start = performance.now();
    await story.follows(state);
    waitsMs[state] = Math.round(performance.now() - start);
    tell(`${as}, ${state}: ${waitsMs[state]} ms`);
  };
  await time('answered');
  await time('approved');
  await story.follows('built');
  const review = mesh.model.getRequests().find(({ body }) => JSON.stringify(body).includes('Event of kind pr_created'));
  waitsMs.reviewStart = Number(review?.timestamp) - openedAt;
  tell(`${as}, start of the review: ${waitsMs.reviewStart} ms`);
  for (const state of ['reviewed', 'checked', 'merged'] as const) await time(state);
  return waitsMs;
}
