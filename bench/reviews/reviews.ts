import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OperatorClient } from '../../daemon/cli/client/client.ts';
import { type GitHubLab, startGitHubLab } from '../../test/support/github-lab/lab.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import type { BenchOptions } from '../options.ts';
import { describeCalls, describePage, describePull, pullsTable } from '../report/render-reviews.ts';
import { changedLines } from './changed-lines.ts';
import { type Coverage, coverageOf, withoutDiffs } from './coverage.ts';
import { InputError } from './input-error.ts';
import { parsePullList } from './pull-list.ts';
import { readPullPage } from './pull-page.ts';
import { isAnswered, type Recorder, startRecorder } from './recorder.ts';
import { repeatedShare } from './repeated-share.ts';
import { NODE, prepareReviewNode } from './review-node.ts';
import { startScriptedModel } from './scripted-model.ts';
import { HEAD_BRANCH, type LocatedPull, locatePull, stagePull } from './staging.ts';

export interface PullReport extends Coverage {
  readonly name: string;
  /** Changed files that do not count as source, each with the reason. */
  readonly excluded: readonly string[];
  /** How its event ended, or `open` if the time was over. */
  readonly outcome: string;
  readonly calls: number;
  readonly unansweredCalls: number;
  readonly inputTokens: number;
  readonly repeatedShare: number;
  readonly costUsd: number;
  /** Name of each check → its conclusion. */
  readonly checks: Readonly<Record<string, string>>;
}

export interface ReviewsReport {
  readonly case: 'reviews';
  readonly origins: readonly string[];
  readonly contextTokens: number | undefined;
  readonly pulls: readonly PullReport[];
  /** Any of them fails the run. */
  readonly failures: readonly string[];
}

type Options = Pick<BenchOptions, 'repos' | 'reviews' | 'minutes' | 'tell'>;

interface Parts {
  readonly lab: GitHubLab;
  readonly client: OperatorClient;
  readonly recorder: Recorder;
  /** When the stand-in got its last request. */
  readonly requestedAt: () => number;
}

/** The smallest context that is common among hosted models. */
const SCRIPTED_CONTEXT_TOKENS = 128_000;
const DEFAULT_MINUTES = 15;
/** A summary is written shortly after its event has settled, and nothing tells whether one is due. */
const QUIET_MS = 3_000;
const CODE_REVIEWER = 'You are code-review-general';

/** Sends pull requests through a node, one at a time, and records what its model is asked. @throws InputError */
export async function runReviews(options: Options): Promise<ReviewsReport> {
  const { modelUrl, generals } = options.reviews;
  // A server with one model takes any name.
  const modelName = options.reviews.modelName ?? (modelUrl && 'local');
  const pulls = await pullsOf(options);
  if (modelUrl !== undefined) await checkModelServer(modelUrl);
  const contextTokens = contextOf(options);

  await using stack = new AsyncDisposableStack();
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-reviews-'));
  stack.defer(() => rm(dir, { recursive: true, force: true }));
  let requestedAt = 0;
  const lab = await startGitHubLab({
    repositories: pulls.map((_, i) => ({ name: repositoryOf(i), files: {} })),
    observe: () => {
      requestedAt = performance.now();
    },
  });
  stack.defer(() => lab.stop());
  const startModel = async () => {
    const model = await startScriptedModel(contextTokens ?? SCRIPTED_CONTEXT_TOKENS);
    stack.defer(() => model.stop());
    return `${model.url}/v1`;
  };
  const recorder = await startRecorder(modelUrl ?? (await startModel()));
  stack.defer(() => recorder.stop());
  options.tell('building and starting a node');
  const mesh = await prepareReviewNode({ dir, modelUrl: recorder.url, modelName, contextTokens, generals }, lab);
  stack.defer(() => mesh.stop());
  mesh.startAll();
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });

  const parts = { lab, client: mesh.client(NODE), recorder, requestedAt: () => requestedAt };
  const reports: PullReport[] = [];
  for (const [i, pull] of pulls.entries()) {
    options.tell(`${i + 1} of ${pulls.length}: ${pull.name}`);
    reports.push(await review(pull, repositoryOf(i), options, parts));
  }
  options.tell(`\n${pullsTable(reports)}\n`);
  const origins = [...new Set(pulls.flatMap(({ origin }) => origin ?? []))];
  return { case: 'reviews', origins, contextTokens, pulls: reports, failures: reports.flatMap(failuresOf) };
}

async function pullsOf({ repos, reviews: { pullsFile } }: Options): Promise<readonly LocatedPull[]> {
  if (pullsFile === undefined) throw new InputError('name the list of pull requests with --pulls FILE');
  const text = await readFile(pullsFile, 'utf8').catch((error: Error) => {
    throw new InputError(`--pulls must name a file: ${error.message}`);
  });
  const pulls: LocatedPull[] = [];
  for (const pull of parsePullList(text, pullsFile)) pulls.push(await locatePull(pull, repos));
  return pulls;
}

async function checkModelServer(url: string): Promise<void> {
  const fix = 'give the address of a running server, like http://127.0.0.1:8080/v1';
  if (URL.parse(url)?.protocol !== 'http:') throw new InputError(`--model-url is no http: URL: ${fix}`);
  const response = await fetch(`${url}/models`, { signal: AbortSignal.timeout(10_000) }).catch(() => undefined);
  if (!response?.ok) throw new InputError(`${url} lists no models: ${fix}`);
}

function contextOf({ reviews: { contextTokens, modelUrl } }: Options): number | undefined {
  if (contextTokens === undefined) return modelUrl === undefined ? SCRIPTED_CONTEXT_TOKENS : undefined;
  if (Number.isInteger(contextTokens) && contextTokens > 0) return contextTokens;
  throw new InputError('--context must be a number of tokens, like 128000');
}

function repositoryOf(index: number): string {
  return `acme/pull-${index + 1}`;
}

async function review(pull: LocatedPull, repository: string, options: Options, parts: Parts): Promise<PullReport> {
  const { lab, client, recorder } = parts;
  const { base, head, absent } = await stagePull(pull, lab.bare(repository));
  const changes = await changedLines(lab.bare(repository), base, head);
  const author = lab.as('alice', repository);
  const number = await author.openPull({ head: HEAD_BRANCH, title: pull.title });
  const outcome = await outcomeOf(repository, options, parts);
  const settledAt = performance.now();
  const isQuiet = () => performance.now() - Math.max(settledAt, parts.requestedAt()) > QUIET_MS;
  await waitFor('the node to end its writing', isQuiet, 120_000);
  const page = await readPullPage(author, number, head);
  const calls = recorder.take();
  const usage = (await client.usage({ by: 'repository' })).lines.find(({ name }) => name === repository);
  const answered = calls.filter(isAnswered).map(({ prompt }) => prompt);
  const ofReviewer = answered.filter((prompt) => withoutDiffs(prompt).includes(CODE_REVIEWER));
  const report: PullReport = {
    name: pull.name,
    ...coverageOf(changes, ofReviewer),
    excluded: [
      ...changes.flatMap(({ path, exclusion }) => (exclusion === undefined ? [] : [`${path} (${exclusion})`])),
      ...absent.map((path) => `${path} (not in the clone)`),
    ],
    outcome,
    calls: calls.length,
    unansweredCalls: calls.length - answered.length,
    inputTokens: usage?.promptTokens ?? 0,
    repeatedShare: repeatedShare(calls.map(({ prompt }) => prompt)),
    costUsd: (usage?.costNanoUsd ?? 0) / 1e9,
    checks: Object.fromEntries(page.checks.map(({ name, conclusion }) => [name, conclusion])),
  };
  if (options.reviews.modelUrl !== undefined) options.tell(`${describeCalls(calls)}\n${describePage(page)}`);
  options.tell(describePull(report));
  return report;
}

/** Waits until the generals have answered. */
async function outcomeOf(repository: string, { minutes }: Options, { client }: Parts): Promise<string> {
  const deadline = performance.now() + (Number.isFinite(minutes) ? minutes : DEFAULT_MINUTES) * 60_000;
  const { eventId } = await waitFor(
    'the event of the pull request',
    async () => {
      const events = await client.events({ limit: 100 });
      return events.find((event) => event.kind === 'pr_created' && event.repository === repository);
    },
    120_000,
  );
  const ask = async () =>
    (await client.explain(eventId)).settled?.outcome ?? (performance.now() > deadline ? 'open' : undefined);
  return waitFor('the end of the review', ask, deadline - performance.now() + 60_000);
}

function failuresOf({ name, missing, lines, outcome }: PullReport): string[] {
  return [
    ...(missing.length > 0 ? [`${name}: ${missing.length} of ${lines} lines are in no answered prompt`] : []),
    ...(outcome === 'done' ? [] : [`${name}: its event is ${outcome}, not done`]),
  ];
}
