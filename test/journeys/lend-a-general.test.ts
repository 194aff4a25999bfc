import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import type { EventLine, ExplainView } from '../../protocols/api/operator.ts';
import type { PartnersView } from '../../protocols/api/partners.ts';
import type { ApprovalLine } from '../../protocols/api/people.ts';
import { answerWith, DEFECT, LOGIN } from '../e2e/review-command/rig.ts';
import { startEnterprise } from '../support/init-rig.ts';
import { fillIn, readExamples } from './manual.ts';
import { awaitEnd, connect, startInit, startModel, viewPull } from './services.ts';
import { Terminal } from './terminal.ts';

const { yaml, commands } = readExamples('docs/organisations.md', '## Ask a general of a partner');
const [SHARE, ACCEPT, ROUTE] = yaml;
const [INIT_ACME, INIT_GLOBEX, POLICY_TEST, EXPLAIN_SHARE, EXPLAIN_ACCEPT] = commands;
const TOKEN = `ghp_${'Zx9Qw3Er7Ty1'.repeat(3)}`;
const REPOSITORIES: { name: string; files: Record<string, string> }[] = [
  { name: 'acme/sdk-js', files: { '.mindmesh.yaml': 'reviews:\n  paths: ["!vault/**"]\n' } },
  { name: 'acme/payroll', files: { 'README.md': '# Payroll\n' } },
];
/** An excluded file, a secret, another repository, and the author, whom `fields: text` does not name. */
const NOT_SHARED = new RegExp(`vault|medlar|${TOKEN}|payroll|salary|alice`, 'i');

async function openOrg(t: TestContext, org: string): Promise<Terminal> {
  const terminal = await Terminal.open(t);
  terminal.env.MINDMESH_BORDER_HOST = '127.0.0.1';
  terminal.env.MINDMESH_BORDER_LISTEN_PORT = String(await pickPort());
  terminal.write('mindmesh.yaml', `node: { org: ${org} }\n`);
  return terminal;
}

test('journey / an organisation lends a general to another', async (t) => {
  const [acme, globex] = [await openOrg(t, 'acme'), await openOrg(t, 'globex')];
  const { lab, github } = await startEnterprise(t, { repositories: REPOSITORIES });
  const prompts = await startModel(t, globex, () => answerWith([DEFECT]));
  const repositories = REPOSITORIES.map(({ name }) => `${github.url}/${name}`).join(' ');
  const options = `--forge github --provider none --webhook-url http://127.0.0.1:${acme.ports.aggregator} --no-wait`;
  const init = await startInit(acme, `mindmesh init ${repositories} ${options}`);
  assert.equal(await init.ended, 0, init.printed());
  const [borrower, lender] = await Promise.all([acme.run(), globex.run()]);

  const [ofAcme, ofGlobex] = await Promise.all([
    acme.json<{ key: string }>(fillIn(INIT_ACME, {})),
    globex.json<{ key: string }>(fillIn(INIT_GLOBEX, {})),
  ]);
  const address = `127.0.0.1:${globex.env.MINDMESH_BORDER_LISTEN_PORT}`;
  acme.write('orgs.yaml', fillIn(SHARE, { KEY: ofGlobex.key, 'mesh.globex.example:7947': address }));
  globex.write('orgs.yaml', fillIn(ACCEPT, { KEY: ofAcme.key }));
  const route = fillIn(ROUTE, {});
  acme.write('mindmesh.yaml', fillIn(readFileSync(join(acme.dir, 'mindmesh.yaml'), 'utf8'), { 'routes:\n': route }));
  await Promise.all([
    acme.type(`${POLICY_TEST}\n${EXPLAIN_SHARE}`),
    globex.type(`${POLICY_TEST}\n${EXPLAIN_ACCEPT}`),
    borrower.kill('SIGTERM'),
  ]);
  await acme.run();

  const [payroll, sdk] = [lab.as('alice', 'acme/payroll'), lab.as('alice', 'acme/sdk-js')];
  await payroll.push({ branch: 'raise', files: { 'salary.ts': 'export const salary = 1;\n' } });
  await payroll.openPull({ head: 'raise', title: 'Raise a salary' });
  const files = {
    'src/login.ts': `${LOGIN}export const token = "${TOKEN}";\n`,
    'vault/prices.ts': 'export const medlar = 1;\n',
  };
  await sdk.push({ branch: 'login', files });
  const number = await sdk.openPull({ head: 'login', title: 'Add a login', body: 'Sloe comes last.' });

  await globex.until('the request for approval', async () => (await connect(globex).approvals()).length > 0);
  assert.deepEqual(prompts, []);
  await lender.kill('SIGKILL');
  await globex.run();
  const [approval = assert.fail('it is lost')] = await globex.json<ApprovalLine[]>('mindmesh approvals ls');
  const shown = await globex.type(`mindmesh explain ${approval.eventId}`);
  await globex.type(`mindmesh approvals approve '${approval.subject}' ${approval.textHash}`);

  const eventId = await awaitEnd(acme, 'pr_created', `acme/sdk-js#${number}`);
  const { tasks } = await acme.json<ExplainView>(`mindmesh explain ${eventId}`);
  assert.partialDeepStrictEqual(
    tasks.filter(({ general }) => general.startsWith('security')).map(({ result }) => result),
    [{ lentBy: { org: 'globex' }, answer: { findings: [{ title: DEFECT.title }] } }],
  );
  assert.equal(prompts.length, 1);
  for (const text of [shown, prompts.join()]) {
    assert.match(text, /Sloe comes last.*return a == b/s);
    assert.doesNotMatch(text, NOT_SHARED);
  }
  // Without `publish: true`, the partner's finding stays out of the pull request.
  assert.ok(!JSON.stringify(await viewPull(sdk, number)).includes(DEFECT.title));

  await awaitEnd(acme, 'pr_created', 'acme/payroll#1');
  const [atGlobex, lent, borrowed] = await Promise.all([
    globex.json<EventLine[]>('mindmesh events'),
    globex.json<PartnersView>('mindmesh partners'),
    acme.json<PartnersView>('mindmesh partners'),
    acme.type(`mindmesh audit verify ${eventId}`),
  ]);
  assert.deepEqual(
    atGlobex.map((event) => event.eventId),
    [`${approval.eventId}.approved`, approval.eventId],
  );
  const { tokens = 0, usd = 0 } = lent.partners[0]?.lent ?? {};
  assert.ok(tokens > 0 && usd > 0);
  assert.partialDeepStrictEqual(borrowed.partners, [{ name: 'globex', borrowed: { tasks: 1, tokens, usd } }]);
});
