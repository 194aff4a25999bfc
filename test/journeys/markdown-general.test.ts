import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse, stringify } from 'yaml';
import type { ApplyReport } from '../../daemon/commands/cli/commands/definitions/apply-view.ts';
import type { TrialView } from '../../protocols/api/trial.ts';
import { answerWith, finding, isCheck } from '../e2e/review-command/rig.ts';
import { missingLines } from '../host/readme-text.ts';
import { startEnterprise } from '../support/init-rig.ts';
import type { Mind } from '../support/model-servers/model-server.ts';
import { blocksOf, fillIn, readExamples, readPage } from './manual.ts';
import { awaitEnd, connect, isChecked, startInit, startModel, viewPull } from './services.ts';
import { Terminal } from './terminal.ts';

const PAGE = 'docs/generals.md';
const [BILLING = '', SECURITY = ''] = blocksOf(readPage(PAGE), 'md');
const [APPLY_OUTPUT = ''] = blocksOf(readPage(PAGE), 'text');
const [REVIEW = '', APPLY = ''] = readExamples(PAGE, '## Add a general').commands;
const [TRY = ''] = readExamples(PAGE, '## Try it on a real event').commands;
const [OPT_IN = ''] = readExamples(PAGE, '## Opt in your nodes').yaml;
const [REMOVE = ''] = readExamples(PAGE, '## Remove a general').commands;
const [CREATE_TOKEN = '', DRY_RUN = '', CI_APPLY = ''] = readExamples(PAGE, '## Keep the directory in git').commands;
const ROLL_BACK = readExamples(PAGE, '## Roll back').commands;
const PAUSE = readExamples(PAGE, '## Pause mindmesh');
const [BACKUP, RESTORE] = readExamples('docs/running.md', '## Back up and restore').commands;

const CHANGE = { 'billing/price.ts': 'export const price = 9.99;\n' };
const SHORT_RETENTION = '2s';

/** Finds a violation of whichever rule its prompt states. */
const mind: Mind = (asked) => {
  if (isCheck(asked)) return finding()(asked);
  const [, unit] = /Amounts are whole (\w+)/.exec(asked.text) ?? [];
  const defect = { severity: 'high', title: `Not in ${unit}`, detail: 'A float.', where: 'billing/price.ts', line: 1 };
  return answerWith(unit === undefined ? [] : [defect]);
};

/** Prepares a general's node in another cluster, without a credential for the forge. */
async function invite(t: TestContext, home: Terminal, name: string, settings = ''): Promise<Terminal> {
  const terminal = await Terminal.open(t);
  const url = `http://127.0.0.1:${home.ports.orchestrator}`;
  const printed = await home.type(`mindmesh org invite --roles general --cluster ${name} --url ${url}`);
  terminal.write('mindmesh.yaml', `node: { name: ${name} }\n${settings}`);
  await terminal.type(/mindmesh join \S+/.exec(printed)?.[0] ?? assert.fail(printed));
  return terminal;
}

function listStates({ nodes }: Pick<ApplyReport, 'nodes'>): Record<string, string> {
  return Object.fromEntries(nodes.map(({ name, state }) => [name, state]));
}

test('journey / a Markdown file becomes a general of three nodes, and is changed and removed', async (t) => {
  const home = await Terminal.open(t);
  const { lab, target } = await startEnterprise(t);
  const alice = lab.as('alice');
  const prompts = await startModel(t, home, mind);
  const review = async (branch: string) => {
    await alice.push({ branch, files: CHANGE });
    const number = await alice.openPull({ head: branch, title: `Set the price (${branch})` });
    const eventId = await awaitEnd(home, 'pr_created', `acme/app#${number}`);
    const page = await home.until(`the check of #${number}`, async () => {
      const view = await viewPull(alice, number);
      // A review without findings has no summary.
      const isWhole = view.comments.length > 0 || view.checks.includes('mindmesh: success');
      return isChecked(view) && isWhole ? view : undefined;
    });
    return { eventId, number, summary: page.comments.join(), checks: page.checks };
  };

  // `home` has all roles. `eu` has a model and opts in, and `edge` does neither.
  home.write('mindmesh.yaml', 'node: { name: home, org: acme }\ngithub: { throttle: false }\n');
  const init = await startInit(
    home,
    `mindmesh init ${target} --webhook-url http://127.0.0.1:${home.ports.aggregator} --no-wait`,
  );
  assert.equal(await init.ended, 0, init.printed());
  await home.type('mindmesh org init acme');
  const homeNode = await home.run();
  const [eu, edge] = [await invite(t, home, 'eu', OPT_IN), await invite(t, home, 'edge')];
  Object.assign(eu.env, { OPENAI_BASE_URL: home.env.OPENAI_BASE_URL, OPENAI_API_KEY: home.env.OPENAI_API_KEY });
  const [euNode, edgeNode] = await Promise.all([eu, edge].map((each) => each.run('mindmesh run', each.ports.general)));
  await home.until('three nodes', async () => (await connect(home).peers()).filter(({ live }) => live).length === 3);

  // One file and two commands.
  home.write('.gitconfig', '[user]\nname = Alice\nemail = alice@example.com\n');
  home.write('app/generals/billing.md', BILLING);
  await home.type(
    'cd app && git init -q -b main && git add . && git commit -qm "Add a general" && ln -s app/generals ..',
  );
  home.write('app/billing/price.ts', CHANGE['billing/price.ts']);
  assert.match(await home.type(`cd app && ${REVIEW}`), /Not in cents/);
  const applied = await home.type(APPLY);
  assert.deepEqual(missingLines(APPLY_OUTPUT, applied), [], applied);
  assert.match(applied, /^edge .* not opted in$/m);
  const first = await review('first');
  assert.match(first.summary, /Not in cents/);
  assert.deepEqual(first.checks, ['mindmesh: failure']);

  // A change is tried on that pull request, and applied by a CI job while `eu` is down.
  await euNode?.kill('SIGTERM');
  home.write('generals/billing.md', fillIn(BILLING, { cents: 'pence' }));
  home.write('generals/security.md', SECURITY);
  const before = await viewPull(alice, first.number);
  assert.partialDeepStrictEqual(await home.json<TrialView>(TRY), { answer: { findings: [{ title: 'Not in pence' }] } });
  assert.deepEqual(await viewPull(alice, first.number), before);
  const ci = await Terminal.open(t);
  ci.env.MINDMESH_TOKEN = (await home.json<{ token: string }>(CREATE_TOKEN)).token;
  ci.env.ORCHESTRATOR_API_URL = `http://127.0.0.1:${home.ports.orchestrator}`;
  await ci.type(`cp -rL ${home.dir}/generals .`);
  assert.partialDeepStrictEqual(await ci.json(DRY_RUN), { outcome: 'dry-run', set: { version: 1 } });
  const changed = await ci.json<ApplyReport>(CI_APPLY);
  assert.partialDeepStrictEqual(changed, { outcome: 'applied', set: { version: 2 } });
  assert.deepEqual(listStates(changed), { home: 'running', eu: 'down', edge: 'not-opted-in' });
  assert.match((await review('second')).summary, /Not in pence/);

  const euAgain = await eu.run('mindmesh run', eu.ports.general);
  await home.until('eu to catch up', async () => listStates(await connect(home).definitions()).eu === 'running');
  await home.type('mindmesh ask "Is 9.99 a valid amount?" --general billing --cluster eu');
  assert.match(prompts.at(-1) ?? '', /cluster "eu".*whole pence/s);

  // Roll back, pause, and remove the general.
  await home.type(ROLL_BACK.join('\n'));
  assert.equal(readFileSync(join(home.dir, 'previous/billing.md'), 'utf8'), BILLING);
  home.write('generals/routes.yaml', PAUSE.yaml.join(''));
  await home.type(PAUSE.commands.join('\n'));
  await home.until('the pause to unblock the merge', async () =>
    (await viewPull(alice, first.number)).checks.some((check) => /^mindmesh: (?:success|skipped|neutral)/.test(check)),
  );
  await home.type('rm generals/routes.yaml generals/billing.md');
  await home.type(APPLY, 1);
  const removed = await home.json<ApplyReport>(REMOVE);
  assert.deepEqual(listStates(removed), { home: 'running', eu: 'running', edge: 'not-opted-in' });
  const last = await review('third');
  const { tasks } = await connect(home).explain(last.eventId);
  assert.ok(tasks.length > 0 && tasks.every(({ general }) => general !== 'billing'));
  assert.deepEqual(last.checks, ['mindmesh: success']);
  // The review of an open pull request would not expire.
  await alice.editPull(last.number, { state: 'closed' });
  await awaitEnd(home, 'pr_closed', `acme/app#${last.number}`);

  // `home` and `edge` have run since the start. Now the retention passes, and then `home` alone is restored.
  assert.equal(await homeNode.kill('SIGTERM'), 0);
  const settings = readFileSync(join(home.dir, 'mindmesh.yaml'), 'utf8');
  const { node, routing, ...rest } = parse(settings);
  const deadlines = { deadline: SHORT_RETENTION, waitingDeadline: SHORT_RETENTION };
  const forgetful = { ...rest, node: { ...node, retention: SHORT_RETENTION }, routing: { ...routing, ...deadlines } };
  home.write('forgetful.yaml', stringify(forgetful));
  const expiring = await home.run('mindmesh run --config forgetful.yaml');
  await home.until('the records after the last apply to expire', async () =>
    (await connect(home).events({})).every(({ eventId }) => eventId !== last.eventId),
  );
  await home.type(fillIn(BACKUP, { '/var/backups/': '' }));
  await Promise.all([expiring, euAgain, edgeNode].map((each) => each?.kill('SIGKILL')));
  await home.type('rm -r .mindmesh');
  await home.type(fillIn(RESTORE, { '/var/backups/': '', '/var/lib/mindmesh': '.mindmesh' }));
  home.start('mindmesh run');
  const restored = await home.until('the restored node', () => connect(home).definitions());
  assert.deepEqual(restored.current, removed.set);
  assert.equal(listStates(restored).home, 'running');
  await home.type('mindmesh generals export restored && diff -r restored/ generals/');
});
