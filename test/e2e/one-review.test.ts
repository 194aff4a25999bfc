import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { getTextContent, LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, testInstall } from './mesh.ts';

const REPOSITORY = 'acme/app';
const WAIT_MS = 60_000;
/** In the field of architecture, too. */
const PATH = 'src/api/login.ts';

/** Each general sees its own fault on its own line, and all of them see the comparison. */
const OWN = {
  'code-review-general': 'one',
  'architecture-general': 'two',
  'security-general': 'three',
} as const;
const GENERALS = Object.keys(OWN) as (keyof typeof OWN)[];

const compare = 'export const login = (a: string, b: string) => a == b;';
const rest = Object.values(OWN).map((name) => `export const ${name} = 1;`);
const FIRST = [compare, ...rest, ''].join('\n');
/** The comparison is fixed, and every other line has moved down by one. */
const SECOND = ['import { isEqual } from "./equal.ts";', compare.replace('a == b', 'isEqual(a, b)'), ...rest, ''].join(
  '\n',
);

let asked = 0;

/**
 * Answers like a model that reads the file and words everything differently each time. It is shown its own remarks with
 * their ids.
 */
function answerTo(prompt: string): object {
  const general = GENERALS.find((name) => prompt.includes(`You are ${name}`));
  if (general === undefined) return { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };
  asked += 1;
  const [, open = '[]'] = /<<<OPEN \w+\n(.*?)\nOPEN \w+>>>/s.exec(prompt) ?? [];
  const isMended = open !== '[]';
  const lines = (isMended ? SECOND : FIRST).split('\n');
  const at = (what: string) => ({ where: PATH, line: lines.findIndex((line) => line.includes(what)) + 1 });
  const own = {
    severity: 'low',
    title: `${OWN[general]} says little (${asked})`,
    detail: 'Name it.',
    ...at(`const ${OWN[general]}`),
  };
  const compared = { severity: 'high', title: `Comparison leaks its time (${asked})`, detail: 'Compare all of it.' };
  const remarks = JSON.parse(open) as { id: string; title: string }[];
  return {
    summary: `Read (${asked}).`,
    recommendations: [],
    confidence: 0.9,
    findings: isMended ? [own] : [{ ...compared, ...at('a == b') }, own],
    ...(isMended && { settled: remarks.filter(({ title }) => title.startsWith('Comparison')).map(({ id }) => id) }),
  };
}

describe('three generals and one review', () => {
  const model = new LLMock({ port: 0 });
  let lab: GitHubLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;
  let isKilled = false;

  before(async () => {
    scriptCheck(model, ({ id, detail }, all) => {
      const first = all.find((each) => each.title.startsWith('Comparison') && each.detail === detail);
      return first === undefined || first.id === id ? undefined : { verdict: 'duplicate', duplicateOf: first.id };
    });
    model.on({ userMessage: /./ }, ({ messages }) => {
      const [system, user] = ['system', 'user'].map((role) =>
        getTextContent(messages.find((each) => each.role === role)?.content ?? null),
      );
      return { content: JSON.stringify(answerTo(`${system}\n${user}`)) };
    });
    await model.start();
    lab = await startGitHubLab({
      repositories: [{ name: REPOSITORY, files: { 'README.md': '# App\n' } }],
      observe: ({ login, method, path }) => {
        if (login !== APP.login || method !== 'POST' || !path.endsWith('/reviews') || isKilled) return;
        isKilled = true;
        mesh.child(AGENTS)?.signal('SIGKILL');
      },
    });
    const made = await testInstall({
      generals: GENERALS,
      env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
      overrides: {
        routing: { defaults: false },
        routes: [{ match: { kind: ['pr_created', 'pr_updated'] }, generals: [...GENERALS] }],
        effects: { comments: 'on', reviews: 'on', checks: 'on' },
        github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
      },
    });
    ({ mesh, end: stop } = made);
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await stop?.();
    await lab.stop();
    await model.stop();
  });

  const summaries = async (number: number) => {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    return (await lab.as('alice').all(route, { issue_number: number })).map(({ body }) => String(body));
  };
  const reviews = (number: number) => lab.reviews.reviews.filter((each) => each.number === number);
  const remarks = (number: number) => lab.reviews.comments.filter((each) => each.number === number);

  it('e2e / one review / each fault is reported once, on its line, in one review per head and one summary, with the node killed while it posts the review', async () => {
    const alice = lab.as('alice');
    const isRequired = async () => (await mesh.client(AGENTS).peers()).some(({ credential }) => credential?.required);
    await waitFor('the general to know that credentials are required', isRequired, WAIT_MS);
    await alice.push({ branch: 'login', files: { [PATH]: FIRST } });
    const child = mesh.child(AGENTS);
    const number = await alice.openPull({ head: 'login', title: 'Add a login' });
    assert.equal(await child?.exited, 'SIGKILL');
    mesh.start(AGENTS);
    const isFirst = async () => (await summaries(number)).some((text) => text.includes('4 findings, 1 serious'));
    await waitFor('the summary', isFirst, WAIT_MS);
    assert.deepEqual(
      remarks(number)
        .map(({ line }) => line)
        .sort(),
      [1, 2, 3, 4],
    );
    assert.deepEqual(
      reviews(number).map(({ state }) => state),
      ['COMMENTED'],
    );

    const isSecond = async () =>
      (await summaries(number)).some((text) => text.includes('1 earlier finding is addressed'));
    await alice.push({ branch: 'login', files: { [PATH]: SECOND } });
    await waitFor('the new summary', isSecond, WAIT_MS);
    assert.equal((await summaries(number)).length, 1);
    assert.equal(reviews(number).length, 1, 'nothing is new');
    assert.equal(remarks(number).length, 4);
    const resolved = lab.reviews.threads(REPOSITORY, number).filter(({ isResolved }) => isResolved);
    assert.deepEqual(
      resolved.map(({ originalLine }) => originalLine),
      [1],
    );
  });
});
