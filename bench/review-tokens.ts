import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { sumBy } from '../lib/sum.ts';
import { releasedDaemon } from '../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../scripts/rigs/surface/daemon-of-release.ts';
import { BareRepository } from '../test/support/github-lab/bare-repository.ts';
import { median } from './median.ts';
import { parseRelease } from './options.ts';
import { changedLines, type FileChange } from './reviews/changed-lines.ts';
import { checkOut } from './reviews/checkout.ts';
import { CODE_REVIEWER, coverageOf, findGeneral } from './reviews/coverage.ts';
import { buildReviewProgram } from './reviews/first-request.ts';
import { type Program, runInTree } from './reviews/program.ts';
import { countTokens } from './reviews/prompt-cache.ts';
import { parsePullList } from './reviews/pull-list.ts';
import { type Recorder, startRecorder } from './reviews/recorder.ts';
import { startScriptedModel } from './reviews/scripted-model.ts';
import { sumSpending } from './reviews/spending.ts';
import { HEAD_BRANCH, locatePull, stagePull } from './reviews/staging.ts';

const USAGE = `node bench/review-tokens.ts --against RELEASE --pulls FILE --repo PATH... [--add-workflow]

Counts the input tokens of \`mindmesh review\` for each line of FILE, with this checkout and with a release.
--add-workflow adds a release workflow to each change, which calls for security and deployment.`;

const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };
const PERSON = { name: 'Alice', email: 'alice@example.org' };
const WORKFLOW = {
  '.github/workflows/release-notes.yml':
    'on: release\npermissions:\n  contents: write\njobs:\n  notes:\n    runs-on: ubuntu-latest\n    steps:\n      - run: make notes\n',
};
const FENCE = /<<<(([A-Z_]+) \w+)\n[\s\S]*?\n\1>>>/g;

/** The numbers of calls and lines, and input tokens: of all requests, of the code reviewer's first, and of the parts of that one. */
type Tokens = Readonly<Record<string, number>>;

async function measure(
  program: Program,
  tree: string,
  recorder: Recorder,
  changes: readonly FileChange[],
): Promise<Tokens> {
  const { code, output } = await runInTree(program, tree);
  const calls = recorder.take();
  const ofReviewer = calls.filter(({ prompt }) => findGeneral(prompt) === CODE_REVIEWER);
  const [first] = ofReviewer;
  if (code !== 0 || first === undefined) throw new Error(`The review failed, or called no model:\n${output}`);
  const { prompt, tokens } = first;
  const count = (text: string) => countTokens(Buffer.byteLength(text));
  const fenced: Record<string, number> = {};
  for (const [text, , label = ''] of prompt.matchAll(FENCE)) fenced[label] = (fenced[label] ?? 0) + count(text);
  const { lines, missing } = coverageOf(
    changes,
    ofReviewer.map((call) => call.prompt),
  );
  if (missing.length > 0) console.error(`Missing: ${missing.slice(0, 10).join(' ')}`);
  return {
    calls: calls.length,
    'changed lines of source': lines,
    'missing lines of source': missing.length,
    'all requests': sumSpending(calls).inputTokens,
    'first request': tokens.promptTokens,
    tools: tokens.promptTokens - count(prompt),
    'instructions and schema': count(prompt.replaceAll(FENCE, '')),
    ...fenced,
  };
}

async function compare(release: string, file: string, repos: readonly string[], addsWorkflow = false): Promise<void> {
  const daemons = [await daemonOfRelease(parseRelease(release)), await releasedDaemon()] as const;
  await using stack = new AsyncDisposableStack();
  const { path: dir } = stack.use(await mkdtempDisposable(join(tmpdir(), 'mindmesh-tokens-')));
  const model = await startScriptedModel({ answer: () => JSON.stringify(ANSWER) });
  stack.defer(() => model.stop());
  const recorder = await startRecorder(model.url);
  stack.defer(() => recorder.stop());
  const pairs: (readonly [before: Tokens, now: Tokens])[] = [];
  for (const [i, pull] of parsePullList(await readFile(file, 'utf8'), file).entries()) {
    const bare = new BareRepository(dir, `pull-${i}`);
    await bare.create({}, PERSON);
    const staged = await stagePull(await locatePull(pull, repos), bare);
    if (addsWorkflow)
      await bare.commit({ branch: HEAD_BRANCH, files: WORKFLOW, message: staged.title, person: PERSON });
    const head = await bare.text(['rev-parse', HEAD_BRANCH]);
    const changes = await changedLines(bare, staged.base, head);
    const tree = await checkOut({ ...staged, head }, dir);
    const run = (daemon: (typeof daemons)[number]) =>
      measure(buildReviewProgram(daemon, { dir, modelUrl: recorder.url }), tree, recorder, changes);
    pairs.push([await run(daemons[0]), await run(daemons[1])]);
    console.error(pull.name, JSON.stringify(pairs.at(-1)));
  }
  console.log(`| median | ${release} | now | median ratio | sum before | sum now |\n|---|---|---|---|---|---|`);
  for (const name of new Set(pairs.flat().flatMap(Object.keys))) {
    const values = pairs.map(([before, now]) => [before[name] ?? 0, now[name] ?? 0] as const);
    const ratio = median(values.map(([before, now]) => (before === now ? 1 : now / before)));
    const medians = [median(values.map(([before]) => before)), median(values.map(([, now]) => now))];
    const sums = [sumBy(values, ([before]) => before), sumBy(values, ([, now]) => now)];
    console.log(`| ${[name, ...medians, ratio.toFixed(2), ...sums].join(' | ')} |`);
  }
}

const {
  against,
  pulls,
  repo,
  'add-workflow': addsWorkflow,
} = parseArgs({
  options: {
    against: { type: 'string' },
    pulls: { type: 'string' },
    repo: { type: 'string', multiple: true },
    'add-workflow': { type: 'boolean' },
    help: { type: 'boolean' },
  },
}).values;
if (against === undefined || pulls === undefined || repo === undefined) console.log(USAGE);
else await compare(against, pulls, repo, addsWorkflow);
