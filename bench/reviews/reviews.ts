import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { type GitHubLab, startGitHubLab } from '../../test/support/github-lab/lab.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import type { BenchOptions } from '../options.ts';
import { describeCalls, describePage, describePull, pullsTable } from '../report/render-reviews.ts';
import { changedLines } from './changed-lines.ts';
import { CODE_REVIEWER, coverageOf, findGeneral } from './coverage.ts';
import { timeFirstRequests } from './first-request.ts';
import { InputError } from './input-error.ts';
import { findPrAgent, measurePrAgent } from './pr-agent.ts';
import { PromptCache } from './prompt-cache.ts';
import { parsePullList } from './pull-list.ts';
import { readPullPage } from './pull-page.ts';
import { isAnswered, type Recorder, startRecorder } from './recorder.ts';
import type { PullReport, ReviewsReport } from './report.ts';
import { NODE, prepareReviewNode } from './review-node.ts';
import { answerGeneral } from './scripted-answers.ts';
import { startScriptedModel } from './scripted-model.ts';
import { replaySpending, type Spending, sumSpending } from './spending.ts';
import { HEAD_BRANCH, type LocatedPull, locatePull, type StagedPull, stagePull } from './staging.ts';

type Options = Pick<BenchOptions, 'repos' | 'reviews' | 'minutes' | 'tell'>;

interface Stage {
  readonly dir: string;
  readonly lab: GitHubLab;
  /** When the stand-in got its last request. */
  readonly requestedAt: () => number;
}

interface Parts extends Stage {
  readonly client: OperatorClient;
  readonly recorder: Recorder;
  /** By the position of a repository, a cache that keeps all of its reviews. */
  readonly warmCaches: Map<number, PromptCache>;
}

const DEFAULT_MINUTES = 15;
/** A summary is written shortly after its event has settled, and nothing tells whether one is due. */
const QUIET_MS = 3_000;
const PUSHED_LINES = ['first', 'second', 'third', 'fourth'].map((word) => `// The ${word} line of a small push.`);

/** Records what a node, and PR-Agent if it is given, ask a model about each pull request. @throws InputError */
export async function runReviews(options: Options): Promise<ReviewsReport> {
  const { modelUrl, contextTokens, findsDefect, prAgentPath } = options.reviews;
  const located = await pullsOf(options);
  if (modelUrl !== undefined) await checkModelServer(modelUrl);
  checkContext(contextTokens);

  await using stack = new AsyncDisposableStack();
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-reviews-'));
  stack.defer(() => rm(dir, { recursive: true, force: true }));
  const prAgent = prAgentPath === undefined ? undefined : await findPrAgent(prAgentPath, dir);
  let requestedAt = 0;
  const lab = await startGitHubLab({
    repositories: located.map((_, i) => ({ name: repositoryOf(i), files: {} })),
    observe: () => {
      requestedAt = performance.now();
    },
  });
  stack.defer(() => lab.stop());
  const staged: StagedPull[] = [];
  for (const [i, pull] of located.entries()) staged.push(await stagePull(pull, lab.bare(repositoryOf(i))));

  // Calls and their prices do not depend on the load, so the two work side by side.
  const end = new AbortController();
  const ours = reviewAll(staged, options, { dir, lab, requestedAt: () => requestedAt }, end.signal);
  const theirs = prAgent && measurePrAgent(prAgent, staged, { dir, findsDefect, signal: end.signal });
  stack.defer(async () => {
    end.abort();
    await Promise.allSettled([ours, theirs]);
  });
  const [pulls, spendings = []] = await Promise.all([ours, theirs]);
  const report = {
    case: 'reviews',
    origins: [...new Set(located.flatMap(({ origin }) => origin ?? []))],
    contextTokens,
    findsDefect,
    pulls,
    ...(prAgent && { prAgent: { version: prAgent.version, pulls: spendings } }),
    failures: pulls.flatMap(failuresOf),
  } as const;
  options.tell(`\n${pullsTable(report)}\n`);
  if (prAgent === undefined) return report;
  options.tell('timing the start of the commands');
  return { ...report, firstRequests: await timeFirstRequests(staged, prAgent, dir) };
}

/** Sends the pull requests through a node, one at a time. */
async function reviewAll(
  pulls: readonly StagedPull[],
  options: Options,
  stage: Stage,
  signal: AbortSignal,
): Promise<readonly PullReport[]> {
  const { modelUrl, contextTokens, generals, findsDefect } = options.reviews;
  // A server with one model takes any name.
  const modelName = options.reviews.modelName ?? (modelUrl && 'local');
  const { dir, lab } = stage;
  await using stack = new AsyncDisposableStack();
  const model = await startScriptedModel({ answer: (request) => answerGeneral(request, findsDefect), contextTokens });
  stack.defer(() => model.stop());
  const recorder = await startRecorder(modelUrl ?? model.url);
  stack.defer(() => recorder.stop());
  options.tell('building and starting a node');
  const mesh = await prepareReviewNode({ dir, modelUrl: recorder.url, modelName, contextTokens, generals }, lab);
  stack.defer(() => mesh.stop());
  mesh.startAll();
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });

  const parts = { ...stage, client: mesh.client(NODE), recorder, warmCaches: new Map() };
  const reports: PullReport[] = [];
  for (const [i, pull] of pulls.entries()) {
    signal.throwIfAborted();
    options.tell(`${i + 1} of ${pulls.length}: ${pull.name}`);
    // The pull requests of a team may be hours apart.
    model.clearCache();
    reports.push(await review(pull, repositoryOf(i), options, parts));
  }
  return reports;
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

function checkContext(tokens: number | undefined): void {
  if (tokens === undefined || (Number.isInteger(tokens) && tokens > 0)) return;
  throw new InputError('--context must be a number of tokens, like 128000');
}

function repositoryOf(index: number): string {
  return `acme/pull-${index + 1}`;
}

async function review(pull: StagedPull, repository: string, options: Options, parts: Parts): Promise<PullReport> {
  const { lab, recorder, warmCaches } = parts;
  const { base, head, absent } = pull;
  const changes = await changedLines(lab.bare(repository), base, head);
  const author = lab.as('alice', repository);
  const number = await author.openPull({ head: HEAD_BRANCH, title: pull.title });
  const outcome = await outcomeOf('pr_created', repository, options, parts);
  const page = await readPullPage(author, number, head);
  const calls = recorder.take();
  const answered = calls.filter(isAnswered).map(({ prompt }) => prompt);
  const ofReviewer = answered.filter((prompt) => findGeneral(prompt) === CODE_REVIEWER);
  const first = coverageOf(changes, ofReviewer.slice(0, 1));
  const isFirst = !warmCaches.has(pull.repoIndex);
  const warmCache = warmCaches.getOrInsertComputed(pull.repoIndex, () => new PromptCache());
  const warm = replaySpending(calls.filter(isAnswered), warmCache);
  const isScripted = options.reviews.modelUrl === undefined;
  // The routes of `--generals` review no pushes.
  const hasDefaultRoutes = options.reviews.generals === undefined;
  const path = changes.find(({ exclusion, lines }) => !exclusion && lines.some(({ sign }) => sign === '+'))?.path;
  const report: PullReport = {
    name: pull.name,
    ...coverageOf(changes, ofReviewer),
    firstPromptLines: first.lines - first.missing.length,
    excluded: [
      ...changes.flatMap(({ path, exclusion }) => (exclusion === undefined ? [] : [`${path} (${exclusion})`])),
      ...absent.map((path) => `${path} (not in the clone)`),
    ],
    outcome,
    ...sumSpending(calls),
    unansweredCalls: calls.length - answered.length,
    checks: Object.fromEntries(page.checks.map(({ name, conclusion }) => [name, conclusion])),
    warm: isScripted && !isFirst ? warm : undefined,
    push:
      isScripted && path !== undefined && hasDefaultRoutes
        ? await reviewPush(path, repository, options, parts)
        : undefined,
  };
  if (!isScripted) options.tell(`${describeCalls(calls)}\n${describePage(page)}`);
  options.tell(describePull(report));
  return report;
}

/** Appends some lines to a file of the pull request. */
async function reviewPush(path: string, repository: string, options: Options, parts: Parts): Promise<Spending> {
  const { lab, recorder } = parts;
  const text = await lab.bare(repository).text(['show', `refs/heads/${HEAD_BRANCH}:${path}`]);
  const files = { [path]: [text, ...PUSHED_LINES, ''].join('\n') };
  await lab.as('alice', repository).push({ branch: HEAD_BRANCH, files });
  await outcomeOf('pr_updated', repository, options, parts);
  return sumSpending(recorder.take());
}

/** Waits until the generals have answered, and the node has written their results. */
async function outcomeOf(kind: string, repository: string, { minutes }: Options, parts: Parts): Promise<string> {
  const { client } = parts;
  const deadline = performance.now() + (Number.isFinite(minutes) ? minutes : DEFAULT_MINUTES) * 60_000;
  const { eventId } = await waitFor(
    'the event of the pull request',
    async () => {
      const events = await client.events({ limit: 100 });
      return events.find((event) => event.kind === kind && event.repository === repository);
    },
    120_000,
  );
  const ask = async () =>
    (await client.explain(eventId)).settled?.outcome ?? (performance.now() > deadline ? 'open' : undefined);
  const outcome = await waitFor('the end of the review', ask, deadline - performance.now() + 60_000);
  const settledAt = performance.now();
  const isQuiet = () => performance.now() - Math.max(settledAt, parts.requestedAt()) > QUIET_MS;
  await waitFor('the node to end its writing', isQuiet, 120_000);
  return outcome;
}

function failuresOf({ name, missing, lines, outcome }: PullReport): string[] {
  return [
    ...(missing.length > 0 ? [`${name}: ${missing.length} of ${lines} lines are in no answered prompt`] : []),
    ...(outcome === 'done' ? [] : [`${name}: its event is ${outcome}, not done`]),
  ];
}
