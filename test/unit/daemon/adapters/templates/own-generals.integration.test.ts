import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { renderCustomPrompts, renderReviewPrompts } from '../../../../../agents/context/prompts/prompt.ts';
import { loadGenerals, readGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { buildOffer, getDefaultSettings } from '../../../../../roles/general/offers/card-offers.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';

const MANIFEST = JSON.stringify({
  name: 'billing-general',
  title: 'Billing',
  specialisations: ['billing'],
  looksAt: ['Whether money is counted twice'],
});

function folderWith(t: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-generals-'));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), text);
  }
  return dir;
}

function listOffered(own: string, flag: 'reviews' | 'usesTools'): string[] {
  const offers = [...readGenerals({ own }).manifests.values()].map((each) =>
    buildOffer(getDefaultSettings(each, {}), each),
  );
  return offers.flatMap((offer) => (offer[flag] ? [offer.name] : [])).sort();
}

async function systemOf(name: string, own: string): Promise<string> {
  const { templates, manifests, customisations } = await loadGenerals({ own });
  const manifest = manifests.get(name) ?? assert.fail(`no manifest of ${name}`);
  const general = { name, specialisations: manifest.specialisations, concurrency: 1, capacity: 1 };
  const options = { self: cardOf('node'), templates, manifest, customisations, redact: maskSecrets };
  return (await renderCustomPrompts(general, pullRequestEvent(), options)).system;
}

test('generals / own / a manifest alone defines a general, with the prompts of general-purpose', async (t) => {
  const system = await systemOf('billing-general', folderWith(t, { 'billing-general/manifest.json': MANIFEST }));
  assert.match(system, /You are billing-general, the Billing/);
  assert.match(system, /Whether money is counted twice/);
});

test('generals / own / custom prompts may include shipped ones', async (t) => {
  const files = {
    'billing-general/manifest.json': MANIFEST,
    'billing-general/system.hbs': 'Count.\n{{> generals/_shared/conduct}}',
  };
  const system = await systemOf('billing-general', folderWith(t, files));
  assert.match(system, /^Count\.\nHow you work/);
});

test('generals / own / a shipped general keeps what a custom folder does not change', async (t) => {
  const own = folderWith(t, { 'security-general/manifest.json': '{"looksAt":["Only the vault"],"output":"comment"}' });
  const { manifests } = await loadGenerals({ own });
  const { title, looksAt, output, modelClass } = manifests.get('security-general') ?? assert.fail();
  assert.deepEqual([title, looksAt, output, modelClass], ['Security', ['Only the vault'], 'comment', 'large']);
  assert.equal(manifests.size, 13);
});

test('generals / own / context.hbs is appended to the prompt, prompt.hbs replaces the whole', async (t) => {
  const files = {
    'security-general/context.hbs': 'We keep secrets in {{node.org}}’s vault.',
    'security-general/prompt.hbs': 'BEFORE\n{{base}}AFTER {{general.name}}',
  };
  const system = await systemOf('security-general', folderWith(t, files));
  assert.match(system, /^BEFORE\nYou are security-general[\s\S]*vault\.\nAFTER security-general$/);
});

test('generals / own / a module gets only facts that no stranger wrote, and takes precedence over files', async (t) => {
  const files = {
    'security-general/context.hbs': 'of the file',
    'security-general/general.mjs': `
      export async function getDomainContext(facts) { return 'facts: ' + JSON.stringify(Object.keys(facts.event)); }
      export function customizePrompt(base, { repository }) { return base + '|' + repository; }
    `,
  };
  const system = await systemOf('security-general', folderWith(t, files));
  assert.match(
    system,
    /facts: \["kind","severity","actortype","authorassociation","authored","hops","firing","cut","hidden","suspicious"\]\n\|acme\/app$/,
  );
  assert.doesNotMatch(system, /of the file/);
});

const WRONG: readonly { id: string; files: Readonly<Record<string, string>>; file: RegExp; problem: RegExp }[] = [
  {
    id: 'a manifest with an unknown key',
    files: { 'billing-general/manifest.json': MANIFEST.replace('{', '{"colour":"red",') },
    file: /billing-general\/manifest\.json$/,
    problem: /line 1: colour: .*known/,
  },
  {
    id: 'a manifest that is not JSON',
    files: { 'billing-general/manifest.json': '{' },
    file: /manifest\.json$/,
    problem: /JSON/,
  },
  {
    id: 'a manifest with another name than its folder',
    files: { 'accounts-general/manifest.json': MANIFEST },
    file: /accounts-general\/manifest\.json$/,
    problem: /billing-general.*accounts-general/,
  },
  {
    id: 'an output of labels without a list of them',
    files: { 'billing-general/manifest.json': MANIFEST.replace('{', '{"output":"label",') },
    file: /manifest\.json$/,
    problem: /\bone label/,
  },
  {
    id: 'a proposal, which needs the digest of a file',
    files: { 'billing-general/manifest.json': MANIFEST.replace('{', '{"output":"pull-request",') },
    file: /manifest\.json$/,
    problem: /requires a general in one Markdown file/,
  },
  {
    id: 'a label that triggers other generals',
    files: { 'billing-general/manifest.json': MANIFEST.replace('{', '{"labels":["ready-for-dev"],') },
    file: /manifest\.json$/,
    problem: /ready-for-dev triggers other generals/,
  },
  {
    id: 'a folder without a manifest',
    files: { 'billing-general/system.hbs': 'x' },
    file: /billing-general$/,
    problem: /the directory has no manifest\.json/,
  },
  {
    id: 'a broken template',
    files: { 'billing-general/manifest.json': MANIFEST, 'billing-general/context.hbs': '{{#if x}}' },
    file: /billing-general\/context\.hbs$/,
    problem: /Parse error/,
  },
  {
    id: 'a misspelt name in context.hbs',
    files: { 'security-general/context.hbs': 'We are\n{{node.orgg}}.' },
    file: /security-general\/context\.hbs$/,
    problem: /line 2 .*\{\{node\.orgg\}\}.*\{\{node\.org\}\}/,
  },
  {
    id: 'literal braces that only alerts reach',
    files: {
      'billing-general/manifest.json': MANIFEST,
      'billing-general/user.hbs': '{{#if about.alert}}${{ secrets.TOKEN }}{{/if}}',
    },
    file: /billing-general\/user\.hbs$/,
    problem: /line 1 .*\{\{secrets\.TOKEN\}\}.* \\\{\{/,
  },
  {
    id: 'a misspelt name in a prompt of the developer',
    files: { 'developer-general/code-user.hbs': '{{tsak}}' },
    file: /developer-general\/code-user\.hbs$/,
    problem: /\{\{tsak\}\}.*\{\{task\}\}/,
  },
  {
    id: 'a module that cannot be loaded',
    files: { 'security-general/general.mjs': 'export const = 1' },
    file: /security-general\/general\.mjs$/,
    problem: /Unexpected|Missing|Transform/,
  },
  {
    id: 'a module without any of the functions',
    files: { 'security-general/general.mjs': 'export const x = 1' },
    file: /general\.mjs$/,
    problem: /exports .*getDomainContext.*customizePrompt/,
  },
  {
    id: 'a module with a text instead of a function',
    files: { 'security-general/general.mjs': 'export const customizePrompt = "x"' },
    file: /general\.mjs$/,
    problem: /must be functions/,
  },
];

for (const { id, files, file, problem } of WRONG) {
  test(`generals / own / an error names the file of ${id}`, async (t) => {
    await assert.rejects(loadGenerals({ own: folderWith(t, files) }), (error) => {
      assert.ok(hasCode(error, 'general-invalid'), String(error));
      assert.match(String(error.facts.file), file);
      assert.match(String(error.facts.problem), problem);
      return true;
    });
  });
}

test('generals / own / templates may use every name that their general provides', async (t) => {
  const own = folderWith(t, {
    'developer-general/context.hbs': '{{repository}} {{task}}{{#each conventions}}{{this}}{{/each}}',
    'developer-general/prompt.hbs': '{{base}}{{#if review}}Answer it.{{/if}}',
    'product-owner-general/context.hbs': '{{issue}} {{manifest.title}}',
    'security-general/context.hbs': '{{payload}} {{event.severity}} \\{{as it stands}}',
    'security-general/prompt.hbs': '{{gone}}',
    'security-general/general.mjs': 'export const customizePrompt = () => "a module goes before a file"',
  });
  assert.equal((await loadGenerals({ own })).customisations.size, 1);
});

test('generals / own / files are read in every encoding that editors use', async (t) => {
  const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le');
  const files = {
    'billing-general/manifest.json': `\uFEFF${MANIFEST}`,
    'billing-general/context.hbs': utf16('Für {{node.org}}.'),
  };
  assert.match(await systemOf('billing-general', folderWith(t, files)), /\nFür acme\.\n$/);
});

test('generals / own / a template in UTF-16 without a byte order mark is refused, and the cause is named', async (t) => {
  const own = folderWith(t, { 'security-general/context.hbs': Buffer.from('Be brief.', 'utf16le') });
  await assert.rejects(loadGenerals({ own }), /context\.hbs.*UTF-16 without a byte order mark/);
});

test('generals / own / an error in a module names its function', async (t) => {
  const own = folderWith(t, {
    'security-general/general.mjs': 'export function getDomainContext() { throw new Error("no") }',
  });
  await assert.rejects(systemOf('security-general', own), (error) => {
    return hasCode(error, 'general-invalid') && /getDomainContext threw no/.test(error.message);
  });
});

test('generals / own / a missing folder is reported', async () => {
  await assert.rejects(loadGenerals({ own: '/nowhere/generals' }), (error) => hasCode(error, 'general-invalid'));
});

test('generals / own / generals that publish reviews or check runs judge each commit', (t) => {
  const folders = { billing: 'check-run', audit: 'review', greeter: 'comment' };
  const files = Object.entries(folders).map(([name, output]) => {
    const manifest = { ...JSON.parse(MANIFEST), name: `${name}-general`, output };
    return [`${name}-general/manifest.json`, JSON.stringify(manifest)];
  });
  const own = folderWith(t, Object.fromEntries(files));
  assert.deepEqual(listOffered(own, 'reviews'), ['audit-general', 'billing-general']);
});

test('generals / own / a general needs cluster tools if its manifest grants one that a node must configure', (t) => {
  const tools = { pods: ['kube_list'], history: ['recent_changes'], code: ['read_file'] };
  const files = Object.entries(tools).map(([name, granted]) => {
    const manifest = { ...JSON.parse(MANIFEST), name: `${name}-general`, tools: granted };
    return [`${name}-general/manifest.json`, JSON.stringify(manifest)];
  });
  const own = folderWith(t, Object.fromEntries(files));
  assert.deepEqual(listOffered(own, 'usesTools'), ['pods-general', 'triage-general']);
});

test('generals / own / a reviewer with templates or a module of the org keeps its prompt in the system message', async (t) => {
  const own = folderWith(t, {
    'security-general/context.hbs': 'We keep keys in a vault.',
    'architecture-general/general.mjs': 'export const customizePrompt = (base) => `BEFORE\\n${base}`;',
    'quality-assurance-general/manifest.json': '{ "modelClass": "large" }',
  });
  const { templates, manifests, customisations } = await loadGenerals({ own });
  const render = (name: string) => {
    const options = {
      self: cardOf('node'),
      templates,
      manifest: manifests.get(name),
      customisations,
      hasDiff: true,
      redact: maskSecrets,
    };
    return renderReviewPrompts(
      { name, specialisations: ['a'], concurrency: 1, capacity: 1 },
      pullRequestEvent(),
      options,
    );
  };
  const [security, architecture] = [await render('security-general'), await render('architecture-general')];
  assert.match(security.system, /^You are security-general.*How you answer.*in a vault\.\n$/s);
  assert.match(architecture.system, /^BEFORE\nYou are architecture-general/);
  assert.match(security.user, /^Event of kind pr_created.*Your task/s);
  assert.deepEqual([security.task, architecture.task], [undefined, undefined]);
  assert.match((await render('quality-assurance-general')).role ?? '', /^You are quality-assurance-general/);
});

test('generals / own / a general that the org changed reads every change, unless its own manifest names a field', async (t) => {
  const own = folderWith(t, {
    'architecture-general/context.hbs': 'Check our layers.',
    'deployment-general/manifest.json': '{ "appliesTo": { "paths": ["ship/"] } }',
  });
  const { manifests } = await loadGenerals({ own });
  assert.equal(manifests.get('architecture-general')?.appliesTo, undefined);
  assert.deepEqual(manifests.get('deployment-general')?.appliesTo, { paths: ['ship/'] });
  assert.ok(manifests.get('quality-assurance-general')?.appliesTo);
  const withSignals = [...manifests.values()].filter(({ signals }) => signals).map(({ name }) => name);
  assert.deepEqual(withSignals.sort(), ['quality-assurance-general', 'security-general']);
});

test('generals / own / hints for a language can be replaced, and a broken one is named at the start', async (t) => {
  const { templates } = await loadGenerals({ own: folderWith(t, { '_languages/go.hbs': 'Wrap every error.' }) });
  assert.equal(templates.render('generals/_languages/go', {}), 'Wrap every error.');
  await assert.rejects(
    loadGenerals({ own: folderWith(t, { '_languages/cpp.hbs': 'Use {{unknown}}.' }) }),
    (error) => hasCode(error, 'general-invalid') && /_languages.cpp\.hbs/.test(error.message),
  );
});

const BILLING = '---\nwhen: pull_request\n---\nNever write {{amount}} or {{> generals/_shared/event}} as a float.';

test('generals / Markdown / the body reaches the model as written, without the persona of general-purpose', async (t) => {
  const system = await systemOf('billing', folderWith(t, { 'billing.md': BILLING, 'README.md': 'Notes' }));
  assert.match(system, /^You are billing, the Billing agent/);
  assert.ok(system.endsWith('Never write {{amount}} or {{> generals/_shared/event}} as a float.\n'));
  assert.match(system, /How you work.*How you answer/s);
  assert.doesNotMatch(system, /stars and forks/);
});

test('generals / Markdown / a reviewer and an extended specialist share the prefix of the code reviewer', async (t) => {
  const loaded = await loadGenerals({
    own: folderWith(t, { 'billing.md': BILLING, 'security.md': 'Keys are in Vault.' }),
  });
  const render = (name: string) => {
    const manifest = loaded.manifests.get(name) ?? assert.fail(name);
    const options = {
      ...loaded,
      self: cardOf('node'),
      manifest,
      tools: manifest.tools,
      hasDiff: true,
      redact: maskSecrets,
    };
    return renderReviewPrompts(getDefaultSettings(manifest, {}), pullRequestEvent(), options);
  };
  const [first, billing, security] = await Promise.all(
    ['code-review-general', 'billing', 'security-general'].map(render),
  );
  for (const each of [billing, security]) assert.deepEqual([each?.system, each?.user], [first?.system, first?.user]);
  assert.match(billing?.role ?? '', /as a float/);
  assert.match(security?.role ?? '', /as an attacker would.*Keys are in Vault/s);
  assert.deepEqual(loaded.manifests.get('security-general'), (await loadGenerals()).manifests.get('security-general'));
});

test('generals / Markdown / an extension and a module of the same general both apply', async (t) => {
  const module = 'export const getDomainContext = () => "From the module.";';
  const own = folderWith(t, { 'triage.md': 'From the file.', 'triage-general/general.mjs': module });
  assert.match(await systemOf('triage-general', own), /From the file\.\n\nFrom the module\./);
});

test('generals / Markdown / a directory and a file may not define the same general', async (t) => {
  const own = folderWith(t, { 'billing-general.md': BILLING, 'billing-general/manifest.json': MANIFEST });
  await assert.rejects(loadGenerals({ own }), /billing-general\.md:1: .*remove one of them/);
});
