import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { getTextContent, LLMock } from '@copilotkit/aimock';
import { scriptCheck } from '../fakes/findings-check.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const REPOSITORY = 'acme/app';
const QA = 'quality-assurance-general';
const WAIT_MS = 60_000;
const SHARED = filler('shared', 40);

describe('histories of a pull request', () => {
  // It calls no tool, like a server on which the form of the answer suppresses them.
  const model = new LLMock({ port: 0 });
  const prompts: string[] = [];
  let reword = (answer: ReturnType<typeof flawReview>) => answer;
  let lab: GitHubLab;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    scriptCheck(model);
    model.on({ userMessage: /./ }, ({ messages }) => {
      prompts.push(getTextContent(messages.find(({ role }) => role === 'user')?.content ?? null) ?? '');
      return { content: JSON.stringify(reword(flawReview(prompts.at(-1) ?? ''))) };
    });
    await model.start();
    const files = { 'src/shared.ts': SHARED, 'src/prices.ts': filler('price', 30) };
    lab = await startGitHubLab({ repositories: [{ name: REPOSITORY, files }] });
    const { mesh, end } = await testNode({
      generals: [QA],
      env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
      overrides: {
        routing: { defaults: false, unrouted: 'nobody' },
        routes: [{ match: { kind: ['pr_created', 'pr_updated'] }, generals: [QA] }],
        effects: { comments: 'on', reviews: 'verdicts', checks: 'on' },
        github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
      },
    });
    stop = end;
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await stop?.();
    await lab.stop();
    await model.stop();
  });

  const alice = () => lab.as('alice');
  const remarks = (number: number) => lab.reviews.comments.filter((each) => each.number === number);
  const places = (number: number) => remarks(number).map(({ path, line }) => `${path}:${line}`);
  const unresolved = (number: number) => lab.reviews.threads(REPOSITORY, number).filter((each) => !each.isResolved);
  const isBlocked = (number: number) =>
    lab.reviews.reviews.some((each) => each.number === number && each.state === 'CHANGES_REQUESTED');

  /** Waits for the general's newest check of the branch's tip to have this state, and returns its title. */
  async function checked(branch: string, state: string): Promise<string> {
    const newest = async () => {
      const route = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
      const runs = Object(
        await alice().request(route, { ref: await lab.bare().tip(branch), filter: 'all' }),
      ).check_runs;
      const own = runs.filter(({ name }: { name: string }) => name !== 'mindmesh');
      const run = own.toSorted((a: { id: number }, b: { id: number }) => a.id - b.id).at(-1);
      return (run?.conclusion ?? run?.status) === state ? String(run.output.title) : undefined;
    };
    return waitFor(`the check of ${branch} to be ${state}`, newest, WAIT_MS);
  }

  async function summarised(number: number, wanted: RegExp): Promise<string> {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const summary = async () => {
      const [comment] = await alice().all(route, { issue_number: number });
      return wanted.test(String(comment?.body)) ? String(comment?.body) : undefined;
    };
    return waitFor(`the summary to match ${wanted}`, summary, WAIT_MS);
  }

  async function opened(branch: string, files: Record<string, string>, base = 'main'): Promise<number> {
    await alice().push({ branch, files, from: base });
    const number = await alice().openPull({ head: branch, base });
    const isFlawed = Object.values(files).join().includes('FLAW');
    await checked(branch, isFlawed ? 'failure' : 'success');
    if (isFlawed) await summarised(number, /^### \d/);
    prompts.length = 0;
    return number;
  }

  it('e2e / histories / an empty commit and "Update branch" keep a failed check, and ask no model', async () => {
    const number = await opened('gate', { 'src/gate.ts': flaw('still') });
    await alice().emptyCommit('gate');
    assert.equal(await checked('gate', 'failure'), 'high: Flaw still');
    await alice().push({ branch: 'main', files: { 'src/other.ts': flaw('foreign') } });
    await alice().updateBranch(number);
    await checked('gate', 'failure');
    assert.deepEqual([prompts, places(number)], [[], ['src/gate.ts:1']]);
  });

  it('e2e / histories / lines that a merge of main brings into the same file are not the author’s', async () => {
    const number = await opened('same', { 'src/shared.ts': `// mine\n${SHARED}` });
    await alice().push({ branch: 'main', files: { 'src/shared.ts': SHARED + flaw('colleague') } });
    await alice().updateBranch(number);
    await checked('same', 'success');
    assert.deepEqual([prompts, places(number)], [[], []]);
  });

  it('e2e / histories / a changed base brings the lines below into the review', async () => {
    await alice().push({ branch: 'below', files: { 'src/below.ts': flaw('below') } });
    const number = await opened('above', { 'src/above.ts': filler('above', 2) }, 'below');
    await alice().changeBase(number, 'main');
    await checked('above', 'failure');
    await summarised(number, /Flaw below/);
    assert.deepEqual(places(number), ['src/below.ts:1']);
    assert.doesNotMatch(prompts.join(), /aboveLine/);
  });

  const UNDONE = {
    removed: (branch: string) => alice().push({ branch, files: { 'src/debug.ts': null } }),
    reverted: (branch: string) => alice().push({ branch, files: { 'src/debug.ts': filler('debug', 2) } }),
    rewritten: (branch: string) => alice().forcePush({ branch, to: `${branch}~1`, files: { 'NOTES.md': 'Anew.\n' } }),
    // Back at a commit that was reviewed before.
    dropped: (branch: string) => alice().forcePush({ branch, to: `${branch}~1` }),
  };
  for (const [branch, undo] of Object.entries(UNDONE)) {
    it(`e2e / histories / a flaw that is ${branch} is settled, and blocks nothing any more`, async () => {
      const number = await opened(branch, { 'src/keep.ts': filler('keep', 2) });
      await alice().push({ branch, files: { 'src/debug.ts': filler('debug', 2) + flaw('debug') } });
      await summarised(number, /^### 1 serious/);
      assert.ok(isBlocked(number));
      await undo(branch);
      await summarised(number, /^### All findings are addressed/);
      await checked(branch, 'success');
      assert.deepEqual([unresolved(number), isBlocked(number)], [[], false]);
    });
  }

  it('e2e / histories / a renamed file is shown as renamed, and keeps its one remark', async () => {
    const text = filler('travel', 20) + flaw('travels');
    const number = await opened('moved', { 'src/before.ts': text });
    const sha = await alice().rename({
      branch: 'moved',
      from: 'src/before.ts',
      to: 'src/after.ts',
      text: `${text}// more\n`,
    });
    const summary = await summarised(number, new RegExp(sha.slice(0, 7)));
    await checked('moved', 'failure');
    assert.match(prompts.join(), /=== src\/after\.ts\n\(renamed from src\/before\.ts\)/);
    assert.deepEqual(
      [remarks(number).length, summary.replace(/<!-- remarks=.*-->/, '').match(/Flaw travels/g)?.length],
      [1, 1],
    );
  });

  it('e2e / histories / a commit that the API does not show yet is reviewed, and told once it does', async () => {
    const number = await opened('lag', { 'src/lag.ts': filler('lag', 2) });
    const release = await lab.lag(number);
    await alice().push({ branch: 'lag', files: { 'src/lag.ts': filler('lag', 2) + flaw('late') } });
    await checked('lag', 'failure');
    release();
    await summarised(number, /Flaw late/);
    assert.deepEqual(places(number), ['src/lag.ts:3']);
  });

  it('e2e / histories / a patch that GitHub omits is made with git; without git the check does not pass', async (t) => {
    t.after(() => {
      lab.diffs.reset();
      lab.gitServer.status = undefined;
    });
    lab.diffs.patches.set('src/rates.ts', 'omitted');
    const first = await opened('omitted', { 'src/rates.ts': filler('rate', 30) + flaw('rate') });
    await summarised(first, /Flaw rate/);
    lab.gitServer.status = 403;
    await alice().push({ branch: 'unread', files: { 'src/rates.ts': flaw('unseen'), 'src/small.ts': '// small\n' } });
    const second = await alice().openPull({ head: 'unread' });
    assert.equal(await checked('unread', 'in_progress'), 'Partly reviewed so far: the diff could not be read');
    await summarised(second, /^### Partly reviewed.*1 of 2 files: `src\/rates\.ts`/s);
  });

  it('e2e / histories / two problems on one line are two remarks, at a path written loosely, with their code intact', async (t) => {
    const code = "import { sum } from '@acme/money';\nexport const one = (rows: Array<number>) => rows[0][1];";
    const plain = reword;
    t.after(() => {
      reword = plain;
    });
    reword = (answer) => {
      const detail = `Ask @bob.\n\n\`\`\`suggestion\n${code}\n\`\`\``;
      const second = { severity: 'high', title: 'The caller is not authorised', detail, where: './src/two.ts:1' };
      return { ...answer, findings: [...answer.findings, second] };
    };
    const number = await opened('two', { 'src/two.ts': flaw('one') });
    assert.deepEqual(places(number), ['src/two.ts:1', 'src/two.ts:1']);
    const bodies = remarks(number).map(({ body }) => body);
    assert.ok(bodies.join().includes(`\`\`\`\n${code}\n\`\`\``));
    assert.doesNotMatch(bodies.join(), /@bob|suggestion/);
  });
});
