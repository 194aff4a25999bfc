import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type PromptOptions, renderReviewPrompts } from '../../../../../agents/context/prompts/prompt.ts';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';

const REVIEWER = 'code-review-general';
const SPECIALISTS = ['security', 'architecture', 'quality-assurance', 'deployment'].map((name) => `${name}-general`);
const ONE = { team: { specialists: SPECIALISTS } };
const SHIPPED = await loadGenerals({});
const ANY_VULNERABILITY = /A vulnerability in any file is your job, whether or not a specialist joins/g;
const SERIOUS = /names a concrete trigger .* and the wrong result .* A debatable design choice is never serious/;

async function render(name: string, more: Partial<PromptOptions> = {}, loaded = SHIPPED) {
  const general = { name, specialisations: ['a'], concurrency: 1, capacity: 1 };
  const manifest = loaded.manifests.get(name);
  const options = { ...loaded, manifest, self: cardOf('node'), tools: manifest?.tools, redact: maskSecrets };
  const prompts = await renderReviewPrompts(general, pullRequestEvent(), { ...options, hasDiff: true, ...more });
  return { ...prompts, text: [prompts.system, prompts.user, prompts.role, prompts.task].join('\n') };
}

function loadOwn(t: TestContext, files: Readonly<Record<string, string>>) {
  const own = mkdtempSync(join(tmpdir(), 'mindmesh-generals-'));
  t.after(() => rmSync(own, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(own, path)), { recursive: true });
    writeFileSync(join(own, path), text);
  }
  return loadGenerals({ own });
}

test('reviewer prompts / with one reviewer, a vulnerability without a signal is the code reviewer’s job', async () => {
  const { text } = await render(REVIEWER, ONE);
  assert.equal(text.match(ANY_VULNERABILITY)?.length, 1);
  assert.match(text, /high if it is exploitable.*Never write an exploit or repeat a secret/);
  assert.match(text, /removes, skips or loosens/);
  assert.doesNotMatch(text, /Other agents cover|Several agents/);
});

test('reviewer prompts / the code reviewer may request only the specialists of its team', async () => {
  const { text } = await render(REVIEWER, { team: { specialists: ['security-general'] } });
  assert.match(text, /Request one \(security-general\) only .* A request never replaces a finding/);
  assert.doesNotMatch((await render(REVIEWER, { team: { specialists: [] } })).text, /"specialists"/);
});

test('reviewer prompts / with all reviewers, each keeps its field', async () => {
  const { text } = await render(REVIEWER);
  assert.match(text, /^Several agents review this change.*Other agents cover vulnerabilities/s);
  for (const name of [REVIEWER, ...SPECIALISTS]) assert.doesNotMatch((await render(name)).text, /specialist\b/);
});

test('reviewer prompts / specialists leave ordinary defects to the code reviewer, and share its prefix', async () => {
  const { system, user } = await render(REVIEWER, ONE);
  for (const name of SPECIALISTS) {
    const prompts = await render(name, ONE);
    assert.match(prompts.text, /do not repeat that work/);
    assert.deepEqual([prompts.system, prompts.user], [system, user]);
  }
});

test('reviewer prompts / the code reviewer looks one step outside the diff, with tools only if it has them', async () => {
  const questions = /What else did each removed or replaced call .*\n- Who depends on the behaviour that changes/;
  const [withTools, without] = [await render(REVIEWER), await render(REVIEWER, { tools: [] })];
  for (const { text } of [withTools, without]) assert.match(text, questions);
  assert.match(withTools.text, /in one round of tool calls.*call no tool/);
  assert.doesNotMatch(without.text, /tool call/);
});

test('reviewer prompts / the rule for serious findings binds the built-in reviewers, and no custom general', async (t) => {
  const manifest = { name: 'billing-general', title: 'Billing', specialisations: ['billing'], looksAt: ['Money'] };
  const loaded = await loadOwn(t, {
    'billing-general/manifest.json': JSON.stringify(manifest),
    'security-general/context.hbs': 'Keys are in a vault.',
  });
  for (const name of [REVIEWER, ...SPECIALISTS]) {
    for (const mode of [{}, ONE]) assert.match((await render(name, mode, loaded)).text, SERIOUS);
  }
  const { text } = await render('billing-general', {}, loaded);
  assert.doesNotMatch(text, /concrete trigger|one step outside/);
  assert.equal((await render('billing-general', ONE, loaded)).text, text);
});

test('reviewer prompts / a customised code reviewer gets the duties of one reviewer exactly once', async (t) => {
  const system = 'You are {{general.name}}. Other agents cover vulnerabilities.\n{{> generals/_shared/conduct}}';
  for (const file of ['system.hbs', 'context.hbs', 'prompt.hbs']) {
    const loaded = await loadOwn(t, { [`${REVIEWER}/${file}`]: system });
    assert.equal((await render(REVIEWER, ONE, loaded)).text.match(ANY_VULNERABILITY)?.length, 1, file);
    assert.doesNotMatch((await render(REVIEWER, {}, loaded)).text, ANY_VULNERABILITY);
  }
});

test('templates / neither a reviewer nor the check accepts a guess that code will not compile', async () => {
  for (const name of [REVIEWER, ...SPECIALISTS])
    assert.match((await render(name, ONE)).text, /Do not report a guess that the code will not compile, .* not exist/);
  const check = SHIPPED.templates.render('generals/_shared/check-findings', { repository: 'acme/app' });
  assert.match(check, /will not compile, .* does not exist, is a `false-alarm` unless the code that you see proves it/);
});
