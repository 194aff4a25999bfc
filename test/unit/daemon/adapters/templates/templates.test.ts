import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { renderPrompts, renderReviewPrompts } from '../../../../../agents/context/prompts/prompt.ts';
import { classifyTopic, EVENT_TOPICS } from '../../../../../agents/context/prompts/subject.ts';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';
import { hasCode, type MeshError } from '../../../../../protocols/errors.ts';
import { GENERALS } from '../../../../../protocols/generals.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { issueEvent, meshEvent, pullRequestEvent, pushEvent } from '../../../../fakes/events.ts';
import { errorPattern } from '../../../error-pattern.ts';

const SHIPPED = loadTemplates();
const self = cardOf('node');

/** Writes templates, by path, to a new folder. */
function folderWith(t: { after(run: () => void): void }, files: Readonly<Record<string, string>>): string {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-templates-'));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), text);
  }
  return dir;
}

const failed = (about: RegExp) => (error: unknown) =>
  hasCode(error, 'template-failed') && about.test((error as MeshError).message);

test('templates / text / is inserted unchanged and never read as a template', (t) => {
  const { render } = loadTemplates({ dir: folderWith(t, { 'a.hbs': '[{{text}}]' }) });
  assert.equal(render('a', { text: '<b>&{{secret}}{{> a}}' }), '[<b>&{{secret}}{{> a}}]');
});

test('templates / json / writes any value as JSON', (t) => {
  const { render } = loadTemplates({ dir: folderWith(t, { 'a.hbs': '{"a": {{json a}} }' }) });
  const a = { text: '"}, {{x}}', list: [1] };
  assert.deepEqual(JSON.parse(render('a', { a })), { a });
});

test('templates / runs / custom templates override shipped ones, as Kubernetes mounts them', (t) => {
  const own = { 'code/..data/CLAUDE.md.hbs': 'old', 'code/CLAUDE.md.hbs': 'Ours for {{service_name}}.' };
  const { render, names } = loadTemplates({ runs: folderWith(t, own) });
  assert.equal(render('code-run/CLAUDE.md', { service_name: 'trader' }), 'Ours for trader.');
  assert.deepEqual(names, SHIPPED.names);
  assert.throws(
    () => loadTemplates({ runs: folderWith(t, { 'docs/prompt.md.hbs': '{{#if}}' }) }),
    failed(/docs\/prompt\.md\.hbs/),
  );
});

const MISSING = {
  'the argument of json': '{{json gone}}',
  'a name': '{{gone}}',
  'a field': '{{has.gone}}',
  'the argument of if': '{{#if gone}}x{{/if}}',
  'the argument of unless': '{{#unless gone}}x{{/unless}}',
  'the argument of each': '{{#each has.gone}}x{{/each}}',
};
for (const [what, text] of Object.entries(MISSING)) {
  test(`templates / strict / ${what} that is not in the context is an error`, (t) => {
    const { render } = loadTemplates({ dir: folderWith(t, { 'a.hbs': text }) });
    assert.throws(() => render('a', { has: {} }), failed(errorPattern('template-failed', { template: 'a' })));
  });
}

const BROKEN = { 'bad syntax': '{{#if x}}', 'an unknown helper': '{{shout x}}' };
for (const [what, text] of Object.entries(BROKEN)) {
  test(`templates / start / loading reports ${what}`, (t) => {
    assert.throws(() => loadTemplates({ dir: folderWith(t, { 'x/a.hbs': text }) }), failed(/x\/a/));
  });
}

test('templates / start / loading reports a manifest with an unknown key', (t) => {
  const dir = folderWith(t, { 'x/manifest.json': '{"name":"x","colour":"red"}' });
  assert.throws(() => loadTemplates({ dir }), failed(/x\/manifest\.json/));
});

test('templates / start / loading reports a missing folder', () => {
  assert.throws(() => loadTemplates({ dir: '/nonexistent/templates' }), failed(/nonexistent/));
});

test('templates / names / unknown names cannot be rendered, and partials are not listed', (t) => {
  const { render, names } = loadTemplates({
    dir: folderWith(t, { '_parts/p.hbs': '{{x}}', 'a.hbs': '<{{> _parts/p}}>' }),
  });
  assert.deepEqual(names, ['a']);
  assert.equal(render('a', { x: 1 }), '<1>');
  assert.equal(render('_parts/p', { x: 1 }), '1');
  for (const name of ['b', '../a', 'toString']) assert.throws(() => render(name, {}), failed(/does not exist/));
});

test('templates / generals / every general has prompts, and a manifest that matches the table', () => {
  for (const { name, title, specialisations, replicas } of GENERALS) {
    const manifest = SHIPPED.manifests.get(`generals/${name}`) ?? assert.fail(`${name} has no manifest`);
    const told = { name: manifest.name, title: manifest.title, replicas: manifest.replicas };
    assert.deepEqual(told, { name, title, replicas });
    assert.deepEqual(manifest.specialisations, specialisations);
    assert.ok(manifest.looksAt.length >= 4);
    for (const part of ['system', 'user']) assert.ok(SHIPPED.names.includes(`generals/${name}/${part}`));
  }
  assert.equal(SHIPPED.manifests.size, GENERALS.length);
});

const EVENTS = {
  change: pullRequestEvent(),
  push: pushEvent(),
  issue: issueEvent(),
  run: meshEvent({ kind: 'deployment_status', data: { deployment: { environment: 'prod', ref: 'main', sha: 'a' } } }),
  release: meshEvent({
    kind: 'release_published',
    data: { release: { tag: 'v1', name: '', body: '', draft: false, prerelease: false, url: '' } },
  }),
  alert: meshEvent({ kind: 'security_alert', severity: 'high', data: {} }),
  other: meshEvent({ kind: 'other', data: {} }),
} satisfies Record<(typeof EVENT_TOPICS)[number], unknown>;

for (const about of EVENT_TOPICS) {
  test(`templates / generals / every general has its own prompt about a subject of kind ${about}`, () => {
    const event = EVENTS[about];
    assert.equal(classifyTopic(event), about);
    const users = new Set<string>();
    const systems = new Set<string>();
    for (const { name, specialisations } of GENERALS) {
      const general = { name, specialisations: [...specialisations], concurrency: 1, capacity: 1 };
      const { system, user } = renderPrompts(general, event, { self, templates: SHIPPED, redact: maskSecrets });
      systems.add(system);
      users.add(user.slice(user.lastIndexOf('EVENT')));
      assert.ok(system.includes(name));
      for (const specialisation of specialisations) assert.ok(system.includes(specialisation), specialisation);
      for (const key of ['summary', 'findings', 'recommendations', 'confidence'])
        assert.ok(system.includes(`"${key}"`));
      for (const other of GENERALS)
        if (other.name !== name) assert.ok(!(system + user).includes(other.name), other.name);
      assert.ok(user.includes(event.kind) && user.includes(event.repository));
      assert.doesNotMatch(system + user, /undefined|\[object/);
    }
    assert.equal(systems.size, GENERALS.length);
    assert.equal(users.size, GENERALS.length);
  });
}

test('templates / generals / user prompts have a task for every kind of subject', () => {
  for (const { name } of GENERALS) {
    const text = readFileSync(join(import.meta.dirname, `../../../../../templates/generals/${name}/user.hbs`), 'utf8');
    for (const about of EVENT_TOPICS) assert.ok(text.includes(`{{#if about.${about}}}`), `${name}: ${about}`);
  }
});

for (const { name, specialisations } of GENERALS) {
  test(`templates / generals / the prompt of ${name} names tools, labels and lines as its manifest requires`, () => {
    const general = { name, specialisations: [...specialisations], concurrency: 1, capacity: 1 };
    const manifest = SHIPPED.manifests.get(`generals/${name}`) ?? assert.fail();
    const { tools } = manifest;
    const { system } = renderPrompts(general, pullRequestEvent(), {
      self,
      templates: SHIPPED,
      manifest,
      tools,
      redact: maskSecrets,
    });
    for (const tool of tools) assert.ok(system.includes(tool), tool);
    assert.doesNotMatch(system, /not the repository or the diff/);
    for (const label of manifest.labels) assert.ok(system.includes(label), label);
    assert.equal(system.includes('"line"'), !['label', 'release-note'].includes(manifest.output));
  });
}

function renderReview(name: string, event = pullRequestEvent()) {
  const general = { name, specialisations: [], concurrency: 1, capacity: 1 };
  const manifest = SHIPPED.manifests.get(`generals/${name}`);
  return renderReviewPrompts(general, event, {
    self,
    templates: SHIPPED,
    manifest,
    hasDiff: true,
    redact: maskSecrets,
  });
}

for (const { name } of GENERALS.filter(({ traits }) => traits.includes('reviews-commits'))) {
  test(`templates / review / ${name} is asked for nothing that a pull request does not show`, async () => {
    const { system, role, task } = await renderReview(name);
    assert.match(system, /"summary": one sentence.*"recommendations": an empty list/s);
    assert.doesNotMatch(`${role}\n${task}`, /recommend|info:/i);
  });
}

test('templates / review / the event has the description, but no URLs, times or commit ids', async () => {
  const { user } = await renderReview('security-general', pullRequestEvent({ title: 'Add login', body: 'As agreed.' }));
  assert.match(user, /"title": "Add login",\s+"body": "As agreed\."/);
  assert.doesNotMatch(user, /https?:|"time"|"sha"/);
});

test('templates / review / removed comments are named without a judgement, unlike invisible characters', async () => {
  const render = async (body: string) => (await renderReview('security-general', pullRequestEvent({ body }))).user;
  assert.match(await render('![Screenshot](a.png) <!-- form -->'), /1 image alt text\.$/m);
  assert.match(await render('![Screenshot](a.png) a\u{e0041}'), /worth a finding/);
});

test('templates / prompts / say only what applies to the event and the tools', () => {
  const render = (name: string, event: Parameters<typeof renderPrompts>[1], tools: readonly string[]) => {
    const general = { name, specialisations: [], concurrency: 1, capacity: 1 };
    const options = { self, templates: SHIPPED, manifest: SHIPPED.manifests.get(name), tools, redact: maskSecrets };
    return Object.values(renderPrompts(general, event, options)).join('\n');
  };
  assert.doesNotMatch(render('priority-general', issueEvent(), ['read_issue']), /diff|ranges of lines|endLine/);
  const merge = pullRequestEvent({ state: 'closed', merged: true }, { kind: 'pr_merged', hops: 1 });
  const prompt = render('documentation-general', merge, ['read_file']);
  assert.doesNotMatch(prompt, /the merge|one click|endLine|automated steps/);
  assert.match(prompt, /ranges of lines.*The association of the pull request's author/s);
});
