import assert from 'node:assert/strict';
import { GeneratedHistory, plantBugs } from '../../test/support/generated-history.ts';
import { startMcpCommand } from '../../test/support/mcp-command.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import { DEFECT } from '../reviews/scripted-answers.ts';
import { buildKeyFiles, editFiles, recutFiles, type Texts } from './corpus.ts';
import type { Feature } from './feature.ts';
import { EXPLORE, FLAWED, REPLY } from './model.ts';
import { REPOSITORY, type Site, WAIT_MS } from './site.ts';

interface Change {
  readonly name: string;
  readonly input: string;
  readonly build: (site: Site) => Texts;
  /** Added to the default branch first. */
  readonly base?: (site: Site) => Texts;
}

export const IN_REPOSITORY = '10 000 files in the repository';
const INCOMPLETE = 6;
const FINDING = new RegExp(DEFECT.title);
const EXCLUSIONS = Array.from({ length: 100 }, (_, at) => `!**/gen${at}/**/*.{js,ts,json}`);
const EXCLUDING = { '.mindmesh.yaml': JSON.stringify({ reviews: { paths: EXCLUSIONS } }) };

const ONE_LINE: Change = { name: 'review one line', input: IN_REPOSITORY, build: () => FLAWED };
const WITH_TOOLS: Change = {
  name: 'review with five tools',
  input: IN_REPOSITORY,
  build: () => ({ ...FLAWED, 'src/explore.js': `${EXPLORE}\n` }),
};
export const BESIDE_KEYS = {
  ...WITH_TOOLS,
  name: 'review with five tools, keys and exclusions',
  input: '10 000 files, 1 000 key files, 100 exclusions',
  base: ({ scale }) => ({
    ...buildKeyFiles('deploy', 100 * scale),
    ...Object.fromEntries(EXCLUSIONS.map((_, at) => [`src/gen${at}/client.js`, `export const version = ${at};\n`])),
    ...EXCLUDING,
  }),
} satisfies Change;
const ORDINARY: readonly Change[] = [
  WITH_TOOLS,
  {
    name: 'review key files',
    input: '1 000 new key files',
    build: ({ scale }) => ({ ...FLAWED, ...buildKeyFiles('staging', 100 * scale) }),
  },
  {
    name: 'review many edits',
    input: '1 000 changed files',
    build: ({ files, scale }) => ({ ...FLAWED, ...editFiles(files, 100 * scale, 'validate(options);') }),
  },
];
const LARGEST: Change = {
  name: 'review the largest diff',
  input: '16 MB of new code',
  build: ({ files, scale }) => recutFiles(files, 4 * scale, 400_000),
};
const MOST_FILES: Change = {
  name: 'review the most files and exclusions',
  input: '20 000 new files',
  build: ({ files, scale }) => recutFiles(files, 2_000 * scale, 200),
  base: () => EXCLUDING,
};
/** Such a review is partial, so it need not reach the flawed file. */
const AT_LIMITS = [LARGEST, MOST_FILES];

/** The measure for the longest turn of every feature. */
export const ONE_LINE_REVIEW = reviewWithCommand(ONE_LINE);

/** In this order, because later ones use the clone and the pull requests of earlier ones. */
export const REVIEW_FEATURES: readonly Feature[] = [
  ONE_LINE_REVIEW,
  { ...reviewWithCommand(ONE_LINE), via: 'MCP', prepare: prepareMcpReview },
  { ...reviewOnNode(ONE_LINE), name: 'first review, with the clone' },
  reviewOnNode(ONE_LINE),
  { ...reviewWithCommand(ONE_LINE), via: '`review URL`', prepare: prepareUrlReview },
  { name: 'answer a reply', via: 'pull request', input: IN_REPOSITORY, prepare: prepareReply },
  ...ORDINARY.flatMap(reviewBothWays),
  { name: 'review a push of one line', via: 'pull request', input: '1 000 changed files', prepare: preparePush },
  { name: 'prove a finding', via: '`review --prove`', input: IN_REPOSITORY, isLocal: true, prepare: prepareProof },
  { name: 'backtest four bugs', via: '`backtest`', input: IN_REPOSITORY, isLocal: true, prepare: prepareBacktest },
];

/** These come last, because they change the settings of the repository. */
export const LIMIT_FEATURES: readonly Feature[] = [
  ...reviewBothWays(LARGEST),
  {
    name: 'review a push of one line above the limit',
    via: 'pull request',
    input: LARGEST.input,
    prepare: preparePush,
  },
  ...reviewBothWays(MOST_FILES),
  ...reviewBothWays(BESIDE_KEYS),
];

function reviewBothWays(change: Change): readonly Feature[] {
  return [reviewWithCommand(change), reviewOnNode(change)];
}

function reviewWithCommand(change: Change): Feature {
  const prepare = async (site: Site) => {
    const range = await prepareRange(site, change);
    const isPartial = AT_LIMITS.includes(change);
    return async () => {
      const printed = await site.run(['review', ...range], { codes: isPartial ? [INCOMPLETE] : [] });
      assert.match(printed, isPartial ? /Reviewed|Partly reviewed/i : FINDING);
    };
  };
  return { name: change.name, via: '`review`', input: change.input, isLocal: true, prepare };
}

function reviewOnNode(change: Change): Feature {
  const prepare = async (site: Site) => {
    const head = await pushBranch(site, change);
    return async () => {
      const number = await site.author.openPull({ head });
      await awaitCheck(site, head);
      if (!AT_LIMITS.includes(change)) assert.equal(site.lab.reviews.threads(REPOSITORY, number).length, 1);
    };
  };
  return { name: change.name, via: 'pull request', input: change.input, prepare };
}

async function pushBranch(site: Site, { base, build }: Change): Promise<string> {
  if (base !== undefined) await site.author.push({ branch: 'main', files: base(site) });
  const branch = `change-${(await site.lab.bare().refs()).size}`;
  await site.author.push({ branch, files: build(site), message: `Add ${branch}` });
  await site.settle();
  return branch;
}

async function prepareRange(site: Site, change: Change): Promise<readonly string[]> {
  const branch = await pushBranch(site, change);
  await site.fetchBranches();
  return ['--base', 'origin/main', '--head', `origin/${branch}`];
}

async function awaitCheck(site: Site, branch: string): Promise<void> {
  const ref = await site.lab.bare().tip(branch);
  const hasEnded = async () => {
    const list = await site.author.request('GET /repos/{owner}/{repo}/commits/{ref}/check-runs', { ref });
    return Object(list).check_runs.some(({ status }: { status: string }) => status === 'completed');
  };
  await waitFor(`the check of ${branch}`, hasEnded, WAIT_MS);
  await site.settle();
}

function findLastRemark({ lab }: Site): { readonly number: number; readonly id: number } {
  const { number, id } = lab.reviews.comments.findLast(({ body }) => FINDING.test(String(body))) ?? assert.fail();
  return { number, id: Number(id) };
}

async function prepareMcpReview(site: Site) {
  const [, base, , head] = await prepareRange(site, ONE_LINE);
  return async () => {
    const client = await startMcpCommand(site.meter.launcher, { cwd: site.dir, env: site.env });
    const call = client.callTool({ name: 'review', arguments: { directory: site.checkout, base, head } });
    assert.match(JSON.stringify(await call.finally(() => client.close())), FINDING);
  };
}

function prepareUrlReview(site: Site) {
  const url = `${site.lab.url}/${REPOSITORY}/pull/${findLastRemark(site).number}`;
  return async () => assert.match(await site.run(['review', url], { cwd: site.dir }), FINDING);
}

function prepareReply(site: Site) {
  const { number, id } = findLastRemark(site);
  return async () => {
    await site.author.reply(number, id, 'Can the list ever be empty?');
    const isAnswered = () => site.lab.reviews.comments.some(({ body }) => String(body).includes(REPLY));
    await waitFor('the answer', isAnswered, WAIT_MS);
    await site.settle();
  };
}

/** Pushes to the newest pull request. */
async function preparePush(site: Site) {
  const [newest] = await site.author.all('GET /repos/{owner}/{repo}/pulls', { sort: 'created', direction: 'desc' });
  const branch = Object(newest?.head).ref;
  return async () => {
    await site.author.push({ branch, files: { 'src/last.js': 'export const last = (items) => items.at(-1);\n' } });
    await awaitCheck(site, branch);
  };
}

async function prepareProof(site: Site) {
  const range = await prepareRange(site, ONE_LINE);
  return async () => assert.match(await site.run(['review', '--prove', ...range]), /Behaviour observed/);
}

function prepareBacktest(site: Site) {
  return async () => {
    using history = new GeneratedHistory();
    history.commit('Import the packages', site.files);
    const fixes = plantBugs(history).map(({ fix }) => fix);
    assert.match(await site.run(['backtest', '--yes', ...fixes], { cwd: history.dir }), / of 4\b/);
  };
}
