import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { experimentsRendering } from '../../daemon/commands/cli/commands/generals/experiments-view.ts';
import { explainRendering } from '../../daemon/commands/cli/commands/work/explain/event-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, testInstall } from './mesh.ts';

const QA = 'quality-assurance-general';
const WAIT_MS = 90_000;
const DISPLAY = { paint: PLAIN, width: undefined, wide: false, now: 0 };
const FINDING = { severity: 'medium', title: 'It goes wrong', detail: 'Always.', where: 'a.js', line: 1 };

test('e2e / experiments / each variant asks its model, also after kill -9, and is counted', async (t) => {
  const model = new LLMock({ port: 0 });
  const asked: string[] = [];
  const killed = Promise.withResolvers<void>();
  scriptCheck(model, () => ({}));
  model.on({ userMessage: /./ }, async ({ model: name }) => {
    const isFirstTrial = name === 'candidate' && !asked.includes(name);
    asked.push(name);
    if (isFirstTrial) await killed.promise;
    // The candidate is unsure, which otherwise hands the review to the large model.
    const [findings, confidence] = name === 'candidate' ? [[FINDING], 0.4] : [[], 0.9];
    return { content: JSON.stringify({ summary: 'Read.', findings, recommendations: [], confidence }) };
  });
  await model.start();
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  const variants = [{ name: 'usual' }, { name: 'new', model: 'lab/candidate' }];
  const prices = { input: 1, output: 1 };
  const { mesh, end } = await testInstall({
    generals: [QA],
    env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
    overrides: {
      model: {
        name: 'incumbent',
        prices,
        classes: { small: ['openai/incumbent'], large: ['openai/large'] },
        providers: [{ name: 'lab', baseUrl: `${model.url}/v1`, models: [{ name: 'candidate', prices }] }],
      },
      routing: { defaults: false, unrouted: 'nobody' },
      routes: [{ name: 'review', match: { kind: ['pr_created'] }, generals: [QA], variants }],
      effects: { comments: 'on', reviews: 'verdicts', checks: 'on' },
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
    },
  });
  t.after(async () => {
    killed.resolve();
    await end();
    await Promise.all([lab.stop(), model.stop()]);
  });
  mesh.startAll();
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  const client = mesh.client(NODE);
  const loadLines = async () => (await client.experiments({})).experiments[0]?.variants ?? [];
  const names: string[] = [];
  while (new Set(names).size < 2) {
    const branch = `work-${names.length}`;
    await lab.as('alice').push({ branch, files: { 'a.js': `f(${names.length});\n` } });
    const subject = `acme/app#${await lab.as('alice').openPull({ head: branch })}`;
    const findVariant = async () => {
      const line = (await client.events({ limit: 50 })).find(
        (each) => each.subject === subject && each.kind === 'pr_created',
      );
      const view = line && (await client.explain(line.eventId));
      return view?.variants && explainRendering.table(view, DISPLAY).match(/variant +(\w+) of review: /)?.[1];
    };
    names.push(await waitFor('the variant', findVariant, WAIT_MS));
  }
  await waitFor('the candidate to be asked', () => asked.includes('candidate'), WAIT_MS);
  mesh.child(AGENTS)?.signal('SIGKILL');
  await mesh.child(AGENTS)?.exited;
  mesh.start(AGENTS);
  killed.resolve();
  const counts = variants.map(({ name }) => names.filter((each) => each === name).length);
  const isCounted = async () => {
    const lines = await loadLines();
    const fixed = lines[1]?.figures.find(({ measure }) => measure === 'fixed');
    return fixed?.effectiveSubjects === counts[1] && lines.every(({ subjects }, i) => subjects === counts[i]);
  };
  await waitFor('all subjects and their remarks', isCounted, WAIT_MS);
  assert.deepEqual(new Set(asked), new Set(['incumbent', 'candidate']));
  assert.ok(asked.filter((name) => name === 'candidate').length > (counts[1] ?? 0), 'asked again after the kill');
  const view = await client.experiments({});
  assert.ok(
    view.experiments[0]?.variants.every(({ figures }) => figures.find(({ measure }) => measure === 'cost')?.value),
  );
  const text = experimentsRendering.table(view, DISPLAY);
  assert.match(text, /^tasks done +100% +100% +- +too few: 1 of 30 PRs or issues$/m);
  assert.match(text, /^findings fixed +- +0% +- +too few: 0 of 30 PRs or issues$/m);
  assert.doesNotMatch(text, /^note/m);
});
