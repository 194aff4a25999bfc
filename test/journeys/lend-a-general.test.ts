import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventLine, ExplainView } from '../../protocols/api/operator.ts';
import type { PartnersView } from '../../protocols/api/partners.ts';
import type { ApprovalLine } from '../../protocols/api/people.ts';
import { DEFECT, LOGIN, STRICT_LOGIN } from '../e2e/review-command/rig.ts';
import { startEnterprise } from '../support/init-rig.ts';
import { fillIn } from './manual.ts';
import { GUIDE, Partners } from './partner-guide.ts';
import { awaitEnd, startInit, viewPull } from './services.ts';

const TOKEN = `ghp_${'Zx9Qw3Er7Ty1'.repeat(3)}`;
const REPOSITORIES: { name: string; files: Record<string, string> }[] = [
  { name: 'acme/sdk-js', files: { '.mindmesh.yaml': 'reviews:\n  paths: ["!vault/**"]\n' } },
  { name: 'acme/payroll', files: { 'README.md': '# Payroll\n' } },
];
/** An excluded file, a secret, another repository, and the author, whom `fields: text` does not name. */
const NOT_SHARED = new RegExp(`vault|medlar|${TOKEN}|payroll|salary|alice`, 'i');

test('journey / an organisation lends a general to another', async (t) => {
  const partners = await Partners.open(t);
  const { acme, globex, prompts } = partners;
  const { lab, github } = await startEnterprise(t, { repositories: REPOSITORIES });
  await partners.setUp(async (line) => {
    const repositories = REPOSITORIES.map(({ name }) => `${github.url}/${name}`).join(' ');
    const options = `--forge github --webhook-url http://127.0.0.1:${acme.ports.aggregator}`;
    const init = await startInit(acme, `${fillIn(line, { 'acme/sdk-js': repositories })} ${options}`);
    assert.equal(await init.ended, 0, init.printed());
  });
  // `init` has tested the model.
  const tests = prompts.length;
  const lender = await partners.start();
  assert.match(await acme.type(GUIDE.explainShare), /^allowed for acme\/sdk-js /);
  assert.match(await globex.type(GUIDE.explainAccept), /^allowed .*after a person approves/);

  const [payroll, sdk] = [lab.as('alice', 'acme/payroll'), lab.as('alice', 'acme/sdk-js')];
  await payroll.push({ branch: 'raise', files: { 'salary.ts': 'export const salary = 1;\n' } });
  await payroll.openPull({ head: 'raise', title: 'Raise a salary' });
  const files = {
    'src/login.ts': `${LOGIN}export const token = "${TOKEN}";\n`,
    'vault/prices.ts': 'export const medlar = 1;\n',
  };
  await sdk.push({ branch: 'login', files });
  const number = await sdk.openPull({ head: 'login', title: 'Add a login', body: 'Sloe comes last.' });

  await partners.awaitRequest();
  assert.equal(prompts.length, tests);
  await lender.kill('SIGKILL');
  await partners.startLender();
  const [approval = assert.fail('it is lost')] = await globex.json<ApprovalLine[]>('mindmesh approvals ls');
  const shown = await globex.type(`mindmesh explain ${approval.eventId}`);
  await partners.approve();

  const eventId = await awaitEnd(acme, 'pr_created', `acme/sdk-js#${number}`);
  const { tasks } = await acme.json<ExplainView>(`mindmesh explain ${eventId}`);
  assert.partialDeepStrictEqual(
    tasks.filter(({ general }) => general.startsWith('security')).map(({ result }) => result),
    [{ lentBy: { org: 'globex' }, answer: { findings: [{ title: DEFECT.title }] } }],
  );
  assert.equal(prompts.length, tests + 1);
  for (const text of [shown, prompts.join()]) {
    assert.match(text, /Sloe comes last.*return a == b/s);
    assert.doesNotMatch(text, NOT_SHARED);
  }
  await acme.until('the finding in the summary', async () =>
    (await viewPull(sdk, number)).comments.join().includes(DEFECT.title),
  );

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

  const awaitCheck = (result: string) =>
    acme.until(`the check to be a ${result}`, async () =>
      (await viewPull(sdk, number)).checks.includes(`mindmesh: ${result}`),
    );
  await awaitCheck('failure');
  await sdk.push({ branch: 'login', files: { 'src/login.ts': STRICT_LOGIN } });
  await partners.approve();
  await awaitCheck('success');
  assert.match(prompts.at(-1) ?? '', /return a === b/);

  const asked = prompts.length;
  await sdk.comment(number, 'Quince is only for us.');
  await sdk.comment(number, '/mindmesh review');
  await partners.approve();
  await globex.until('the requested review', async () => prompts.length > asked);
  assert.equal((await globex.json<PartnersView>('mindmesh partners')).partners[0]?.lent.tasks, 3);
  assert.doesNotMatch(prompts.join(), /Quince/);
});
