import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { explainRendering } from '../../daemon/commands/cli/commands/work/explain/event-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { applySuggestion } from '../support/github-lab/suggestions.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testInstall } from './mesh.ts';

const QA = 'quality-assurance-general';
const WAIT_MS = 60_000;

interface Fix {
  readonly text: string;
  readonly line: number;
  readonly endLine: number;
  readonly replacement: string;
  /** The file after the click. Absent: there is nothing to click. */
  readonly becomes?: string;
}

const FIXES: Readonly<Record<string, Fix>> = {
  'tabs.go': {
    text: 'package a\n\nfunc f() int {\n\tx := 1\n\treturn x\n}\n',
    line: 4,
    endLine: 5,
    replacement: '\tx := 2\t// two  \n\n\treturn x\n',
    becomes: 'package a\n\nfunc f() int {\n\tx := 2\t// two  \n\n\treturn x\n}\n',
  },
  'ticks.md': {
    text: 'a\nb\n',
    line: 1,
    endLine: 1,
    replacement: '```js\nf(`x`)\n````',
    becomes: '```js\nf(`x`)\n````\nb\n',
  },
  'last.js': { text: 'f();\ng();', line: 2, endLine: 2, replacement: 'h();\n', becomes: 'f();\nh();' },
  'gone.js': { text: 'f();\ng();\nh();\ni();\n', line: 2, endLine: 3, replacement: '', becomes: 'f();\ni();\n' },
  'signs.py': {
    text: 'a = 1\n',
    line: 1,
    endLine: 1,
    replacement: 'a = "@name #7 <!-- x --> &lt; [a](b) größe 価格 🎉 \\n"',
    becomes: 'a = "@name #7 <!-- x --> &lt; [a](b) größe 価格 🎉 \\n"\n',
  },
  'crlf.js': { text: 'f();\r\ng();\r\n', line: 1, endLine: 1, replacement: 'byHand();' },
  'broken.js': { text: 'f();\n', line: 1, endLine: 1, replacement: 'broken(;' },
  'vetoed.js': { text: 'f();\n', line: 1, endLine: 1, replacement: '' },
};
const MISTAKE = { severity: 'critical', title: 'A mistake', detail: 'It is not so.', where: 'last.js', line: 1 };
const WISH = { ...MISTAKE, kind: 'test', title: 'Nothing tests it', where: 'gone.js' };
const FINDINGS = Object.entries(FIXES).map(([where, { text: _, becomes: __, ...fix }]) => {
  return { severity: 'low', title: `Mend ${where}`, detail: 'It goes wrong.', where, ...fix };
});

describe('a review with fixes, a wish and a mistake', () => {
  const model = new LLMock({ port: 0 });
  let lab: GitHubLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;
  let summary = '';

  before(async () => {
    scriptCheck(model, ({ title }) =>
      title === MISTAKE.title
        ? { verdict: 'false-alarm', reason: 'Line 2 handles it.' }
        : { isFixWrong: title.includes('vetoed') },
    );
    const answer = { summary: 'Read.', findings: [MISTAKE, WISH, ...FINDINGS], recommendations: [], confidence: 0.9 };
    model.on({ userMessage: /./ }, { content: JSON.stringify(answer) });
    await model.start();
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
    ({ mesh, end: stop } = await testInstall({
      generals: [QA],
      env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
      overrides: {
        routing: { defaults: false, unrouted: 'nobody' },
        routes: [{ match: { kind: ['pr_created'] }, generals: [QA] }],
        effects: { comments: 'on', reviews: 'verdicts', checks: 'on' },
        github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
    const files = Object.fromEntries(Object.entries(FIXES).map(([path, { text }]) => [path, text]));
    await lab.as('alice').push({ branch: 'work', files });
    const about = { issue_number: await lab.as('alice').openPull({ head: 'work' }) };
    const comments = () => lab.as('alice').all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', about);
    summary = String(await waitFor('the summary', async () => (await comments())[0]?.body, WAIT_MS));
  });
  after(async () => {
    await stop?.();
    await lab.stop();
    await model.stop();
  });

  for (const [path, { text, becomes }] of Object.entries(FIXES)) {
    it(`e2e / checked review / ${path} ${becomes ? 'is mended byte for byte' : 'gets no suggestion'}`, () => {
      const comments = lab.reviews.comments.filter((each) => each.path === path);
      assert.deepEqual(
        comments.map((comment) => applySuggestion(comment, text)),
        [becomes],
      );
    });
  }

  it('e2e / checked review / a fix that may be right is plain code, and one that is wrong is left out', () => {
    const bodies = lab.reviews.comments.map(({ body }) => body).join();
    assert.match(bodies, /Suggested fix for line 1:\n\n```\nbyHand\(\);\n```/);
    // The grammar may be older than the language, so its error is no proof.
    assert.match(bodies, /Suggested fix for line \d+:\n\n```\nbroken\(/);
    assert.doesNotMatch(bodies, /```suggestion\nbroken\(|Suggested fix: delete/);
  });

  it('e2e / checked review / neither the rejected finding nor the wish blocks, and the check turns green', async () => {
    assert.match(summary, /^### 8 findings\n.*<summary>1 suggested test<\/summary>\n\n- Test: Nothing tests it/s);
    assert.doesNotMatch(summary, /A mistake/);
    assert.deepEqual(
      lab.reviews.reviews.map(({ state }) => state),
      ['COMMENTED'],
    );
    const about = { ref: await lab.bare().tip('work'), filter: 'all' };
    const { check_runs: runs } = Object(
      await lab.as('alice').request('GET /repos/{owner}/{repo}/commits/{ref}/check-runs', about),
    );
    const own = runs.filter(({ name }: { name: string }) => name !== 'mindmesh');
    assert.equal(own.toSorted((a: { id: number }, b: { id: number }) => a.id - b.id).at(-1).conclusion, 'success');
  });

  it('e2e / checked review / the rejected finding is counted', async () => {
    const countPosted = async () => {
      const { total } = await mesh.client(NODE).outcomes({ by: 'general' });
      return total.posted === FINDINGS.length + 1 ? total : undefined;
    };
    assert.equal((await waitFor('the outcomes', countPosted, WAIT_MS)).rejected, 1);
  });

  it('e2e / checked review / explain says what was rejected and why', async () => {
    const client = mesh.client(NODE);
    const { eventId } = (await client.events({ limit: 50 })).find(({ kind }) => kind === 'pr_created') ?? assert.fail();
    const text = explainRendering.table(await client.explain(eventId), {
      paint: PLAIN,
      width: undefined,
      wide: false,
      now: 0,
    });
    assert.match(text, /10 findings checked by model .*rejected: A mistake \(Line 2 handles it\.\)/s);
    assert.equal(model.getRequests().length, 2);
  });
});
