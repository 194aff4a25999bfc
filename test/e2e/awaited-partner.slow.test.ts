import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { MINUTE_MS } from '../../protocols/time.ts';
import { PARTNER_ABSENCE_MS } from '../../roles/border/partner-approvals.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { HOOK_SECRET, OrgNode } from './org-node.ts';

const WAIT_MS = 2 * MINUTE_MS;
/** The runner's default is no longer than a single wait. */
const LIMIT = { timeout: PARTNER_ABSENCE_MS + 2 * WAIT_MS };
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };
const AWAITS_PERSON = 'Review pending: waiting for a person at globex to approve the task';
const OVERDUE = 'Review failed: the partner globex was unavailable until the deadline';

interface Terms {
  readonly routing?: object;
  /** What globex accepts. Default: every task for its security general, after an approval. */
  readonly accept?: object;
  readonly isLenderStopped?: boolean;
}

/** Starts acme, whose pull requests the security general of globex reviews. */
async function startPartners(t: TestContext, { routing, accept, isLenderStopped }: Terms = {}) {
  const [acme, globex] = [await OrgNode.create(t, 'acme'), await OrgNode.create(t, 'globex')];
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  const model = new LLMock({ port: 0 });
  model.on({ userMessage: /./ }, { content: JSON.stringify(ANSWER) });
  await model.start();
  t.after(() => Promise.all([lab.stop(), model.stop()]));
  await acme.write('app.pem', lab.privateKey);
  await acme.configure({
    effects: { comments: 'on', reviews: 'on', checks: 'on' },
    github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { file: 'app.pem' } }, throttle: false },
    routing: { defaults: false, ...routing },
    routes: [{ match: { kind: 'pr_created' }, generals: 'security', orgs: 'globex' }],
  });
  await globex.configure({ node: { org: 'globex' }, model: { baseUrl: `${model.url}/v1`, name: 'm' } });
  const ofGlobex = {
    keys: [(await globex.json('org', 'init', 'globex')).key],
    addresses: [`127.0.0.1:${globex.ports.border}`],
    share: [{ kinds: 'pr_created', fields: 'text', private: true, diff: true, publish: true }],
  };
  const keys = [(await acme.json('org', 'init', 'acme')).key];
  const setAccept = (rule?: object) =>
    globex.write(
      'orgs.yaml',
      JSON.stringify({ orgs: { acme: { keys, accept: [{ generals: 'security', ...rule }] } } }),
    );
  await acme.write('orgs.yaml', JSON.stringify({ orgs: { globex: ofGlobex } }));
  await setAccept(accept);
  if (!isLenderStopped) await globex.start();
  await acme.start();
  lab.hook({ url: `http://127.0.0.1:${acme.ports.hooks}/webhook/github`, secret: HOOK_SECRET });
  const alice = lab.as('alice');
  const openPull = async (branch: string) => {
    const head = await alice.push({ branch, files: { [`${branch}.ts`]: 'export const a = 1;\n' } });
    const number = await alice.openPull({ head: branch, title: `Add ${branch}` });
    const awaitCheck = async (title: string, withinMs = WAIT_MS) => {
      const find = async () => {
        const route = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
        const runs = Object((await alice.request(route, { ref: head, check_name: 'mindmesh' })).check_runs);
        const { conclusion, output } = runs[0] ?? {};
        assert.equal(output?.title, title);
        return { conclusion, summary: output.summary };
      };
      return waitFor(title, find, withinMs);
    };
    return { head, number, subject: `acme/app#${number}`, awaitCheck };
  };
  return { acme, globex, alice, openPull, setAccept };
}

async function awaitText(node: OrgNode, command: readonly string[], pattern: RegExp): Promise<string> {
  const read = async () => {
    const text = (await node.text(...command)).replaceAll(/\s+/g, ' ');
    assert.match(text, pattern);
    return text;
  };
  return waitFor(command.join(' '), read, WAIT_MS);
}

suite('e2e / awaited partner', { concurrency: true }, () => {
  test('every view names the awaited person, and then that the partnership has ended (W7, W12)', LIMIT, async (t) => {
    const { acme, globex, alice, openPull } = await startPartners(t, { routing: { defaults: true } });
    const { number, subject, head, awaitCheck } = await openPull('first');
    await awaitCheck(AWAITS_PERSON);
    await awaitText(acme, ['explain', subject], /waiting for a person at globex/);
    await awaitText(acme, ['status'], /waiting for a person at globex.*Ask globex to run `?mindmesh approvals approve/);
    await awaitText(globex, ['status'], /waiting for your approval of 1 task.*mindmesh approvals ls/);
    await alice.comment(number, '/mindmesh why');
    const listComments = () =>
      alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: number });
    await waitFor('the answer', async () => JSON.stringify(await listComments()).includes(AWAITS_PERSON), WAIT_MS);

    await globex.write('orgs.yaml', 'orgs: {}');
    const ended = 'Review failed: cancelled by globex, which has ended the partnership';
    assert.equal((await awaitCheck(ended)).conclusion, 'failure');
    const status = await awaitText(acme, ['status'], /globex is not connected: it has ended the partnership/);
    assert.doesNotMatch(status, /addresses/);
    const second = await openPull('second');
    await second.awaitCheck(ended);

    assert.match((await awaitCheck(ended)).summary, new RegExp(`/mindmesh override ${head.slice(0, 12)}`));
    await alice.comment(number, `/mindmesh override ${head.slice(0, 12)} read by hand`);
    assert.equal((await awaitCheck('Overridden by alice: read by hand')).conclusion, 'success');

    await acme.write('orgs.yaml', 'orgs: {}');
    await waitFor('the removal', async () => (await acme.json('partners')).partners.length === 0, WAIT_MS);
    await alice.comment(second.number, '/mindmesh review');
    await second.awaitCheck('Checked by fixed rules only: no open findings');
  });

  test('a denied review fails, and a maintainer can request a new one', LIMIT, async (t) => {
    const { acme, globex, alice, openPull } = await startPartners(t, { routing: { defaults: true } });
    const { number, subject, awaitCheck } = await openPull('first');
    const request = await waitFor('the request', async () => (await globex.json('approvals', 'ls'))[0], WAIT_MS);
    await globex.json('approvals', 'deny', request.subject, request.textHash);
    const { conclusion, summary } = await awaitCheck('Review failed: the partner globex rejected the task');
    assert.equal(conclusion, 'failure');
    assert.ok(summary.includes('/mindmesh review'));
    await awaitText(acme, ['status'], /the partner globex rejected the task/);
    await awaitText(acme, ['explain', subject], /an approver in globex denied the task/);
    const [letter] = await acme.json('dlq', 'ls');
    assert.equal(letter.isFinal, true);
    assert.equal((await acme.cli('dlq', 'retry', letter.eventId)).code, 1);
    assert.doesNotMatch(await awaitText(globex, ['explain', request.eventId], /denied by/), /interrupted|attempt 2/);

    await alice.comment(number, '/mindmesh review');
    await awaitCheck('Checked by fixed rules only: no open findings', MINUTE_MS);
  });

  test('both sides report a task that the policy of the lender rejects, until it accepts a retry', LIMIT, async (t) => {
    const { acme, globex, openPull, setAccept } = await startPartners(t, { accept: { kinds: 'issue_opened' } });
    const { subject, awaitCheck } = await openPull('first');
    await awaitCheck('Review failed: the partner globex rejected the task');
    await awaitText(acme, ['explain', subject], /no rule.*pr_created/);
    await awaitText(globex, ['status'], /rejected 1 task of the partner acme.*pr_created/);

    await setAccept({ approval: 'none' });
    await waitFor('the new policy', async () => !(await globex.text('status')).includes('rejected 1 task'), WAIT_MS);
    await acme.json('dlq', 'retry', subject);
    await awaitCheck('Reviewed: no open findings');
  });

  test('a review that awaits an approval fails at routing.deadline if the lender stays away (W4)', LIMIT, async (t) => {
    const { globex, openPull } = await startPartners(t, { routing: { deadline: '1m' } });
    const { awaitCheck } = await openPull('first');
    await awaitCheck(AWAITS_PERSON);
    await globex.stop();
    await awaitCheck('Review pending: the partner globex is not connected');
    assert.equal((await awaitCheck(OVERDUE, PARTNER_ABSENCE_MS + WAIT_MS)).conclusion, 'failure');
  });

  test('a review fails at routing.waitingDeadline if the lender never connects (W4)', LIMIT, async (t) => {
    const routing = { deadline: '40s', waitingDeadline: '40s' };
    const { openPull } = await startPartners(t, { routing, isLenderStopped: true });
    const { awaitCheck } = await openPull('first');
    await awaitCheck('Review pending: the partner globex is not connected, or does not lend this reviewer');
    assert.equal((await awaitCheck(OVERDUE)).conclusion, 'failure');
  });
});
