import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { ExplainView } from '../../protocols/api/operator.ts';
import type { PartnersView } from '../../protocols/api/partners.ts';
import type { ApprovalLine } from '../../protocols/api/people.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const WAIT_MS = 90_000;
const THEIRS = 'security-general-at-globex';
const TOKEN = `ghp_${'Zx9Qw3Er7Ty1'.repeat(3)}`;
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };

const model = new LLMock({ port: 0 });
const acme = await OrgNode.create({ after }, 'acme');
const globex = await OrgNode.create({ after }, 'globex');
const files = {
  '.mindmesh.yaml': 'reviews:\n  paths: ["!vault/**"]\n',
  'vault/old.ts': 'export const moved = "medlar";\n'.repeat(20),
};
const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files }] });
const alice = lab.as('alice');
let keys = { acme: '', globex: '' };

const json = async <T>(node: OrgNode, ...args: string[]): Promise<T> =>
  JSON.parse(await node.text(...args, '-o', 'json'));
const eventually = <T>(what: string, probe: () => Promise<T>) => waitFor(what, probe, WAIT_MS);

function lend(offers: number): Promise<void> {
  const orgs = { acme: { keys: [keys.acme], accept: [{ generals: 'security' }], quota: { offers, usd: 50 } } };
  return globex.write('orgs.yaml', JSON.stringify({ orgs }));
}

async function explainPull(number: number): Promise<ExplainView> {
  const events = await json<{ eventId: string; kind: string; subject: string }[]>(acme, 'events');
  const event = events.find(({ kind, subject }) => kind === 'pr_created' && subject === `acme/app#${number}`);
  return json(acme, 'explain', event?.eventId ?? assert.fail('it has not arrived'));
}

async function listQuestions(): Promise<ApprovalLine[]> {
  return (await json<ApprovalLine[]>(globex, 'approvals', 'ls')).filter(({ by }) => by === undefined);
}

describe('a partner that gives second opinions', () => {
  let waiting = 0;

  before(async () => {
    model.on(
      { userMessage: /./ },
      { content: JSON.stringify(ANSWER), usage: { prompt_tokens: 1_000, completion_tokens: 100 } },
    );
    await model.start();
    await acme.write('app.pem', lab.privateKey);
    await acme.configure({
      generals: ['security'],
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { file: 'app.pem' } }, throttle: false },
      routing: { defaults: false },
      routes: [{ match: { kind: 'pr_created' }, generals: 'security', alsoAsk: 'globex' }, { name: 'rest' }],
    });
    await globex.configure({
      node: { org: 'globex' },
      generals: ['security'],
      model: { baseUrl: `${model.url}/v1`, name: 'm', catalog: [{ name: 'm', prices: { input: 10, output: 50 } }] },
    });
    const init = async (node: OrgNode, org: string) => (await json<{ key: string }>(node, 'org', 'init', org)).key;
    keys = { acme: await init(acme, 'acme'), globex: await init(globex, 'globex') };
    const share = [{ kinds: 'pr_created', fields: 'text', diff: true, private: true }];
    const addresses = [`127.0.0.1:${globex.ports.border}`];
    await acme.write('orgs.yaml', JSON.stringify({ orgs: { globex: { keys: [keys.globex], addresses, share } } }));
    await lend(1);
    await globex.start();
    await acme.start();
    const secret = await readFile(join(acme.dir, 'hook-secret'), 'utf8');
    lab.hook({ url: `http://127.0.0.1:${acme.ports.hooks}/webhook/github`, secret });
  });
  after(async () => {
    await lab.stop();
    await model.stop();
  });

  it('e2e / lending / approver and model read the text and the diff, without what is excluded or secret', async () => {
    const change = {
      'src/login.ts': `export const quince = "${TOKEN}";\n`,
      'vault/prices.ts': 'export const medlar = 1;\n',
      'vault/old.ts': null,
      'src/moved.ts': `${files['vault/old.ts']}export const more = 1;\n`,
    };
    await alice.push({ branch: 'one', files: change });
    const number = await alice.openPull({ head: 'one', title: 'Add a login', body: 'Damson\u200b first.\nSloe last.' });
    const question = await eventually('a question', async () => (await listQuestions())[0]);
    const shown = await globex.text('explain', question.eventId ?? '');
    assert.match(shown, /│ Damson\\u\{200b\} first\.\n {2}│ Sloe last\./);
    assert.match(shown, /diff of src\/login\.ts \(added\)\n.*\n {2}│ \+export const quince/);
    assert.equal((await globex.cli('approvals', 'approve', question.subject, question.textHash)).code, 0);
    const { tasks } = await eventually('both answers', async () => {
      const view = await explainPull(number);
      return view.settled && view;
    });
    const ends = tasks.map(({ slot, state, result }) => [
      slot,
      state,
      slot === THEIRS ? result?.incomplete : undefined,
    ]);
    assert.deepEqual(ends, [
      ['security-general', 'done', undefined],
      // The content of a file from an excluded path stays in the org, so the partner has not read it.
      [THEIRS, 'done', { state: 'partial', cause: 'diff', unread: { files: 1, of: 2, paths: ['src/moved.ts'] } }],
    ]);
    const prompts = JSON.stringify(model.getRequests().map(({ body }) => body));
    assert.match(prompts, /Sloe last.*export const quince/);
    assert.doesNotMatch(prompts, /lentTo|sealed|repository is NONE/);
    for (const text of [shown, prompts]) assert.doesNotMatch(text, new RegExp(`medlar|vault|${TOKEN}`));
  });

  it('e2e / lending / both sides see the same cost, and what is left', async () => {
    const [lent] = (await json<PartnersView>(globex, 'partners')).partners;
    const [borrowed] = (await json<PartnersView>(acme, 'partners')).partners;
    const work = { tasks: 1, tokens: 1_100, usd: 0.015 };
    assert.partialDeepStrictEqual(lent, { name: 'acme', connected: true, lent: work, borrowed: { tasks: 0 } });
    assert.partialDeepStrictEqual(borrowed, { name: 'globex', connected: true, borrowed: work, lent: { tasks: 0 } });
    assert.match(await globex.text('partners'), /lent +1 task.*\$0\.0150\n +remaining today: 0 of 1 offers/);
  });

  it('e2e / lending / a quota that is used up is told on both sides, and work goes on once it is raised', async () => {
    await alice.push({ branch: 'two', files: { 'b.ts': 'export const b = 1;\n' } });
    waiting = await alice.openPull({ head: 'two' });
    const told = /tasks for the partner globex are waiting: the quota of 1 offers a day is used up/;
    await eventually('acme is told', async () => told.test((await acme.text('status')).replaceAll(/\s+/g, ' ')));
    assert.doesNotMatch(await acme.text('status'), /unavailable/);
    assert.match(await globex.text('status'), /tasks of the partner acme are declined/);
    assert.match(await acme.text('partners'), /blocked: the quota of 1 offers/);
    await lend(100);
    await eventually('the task arrives', async () => (await listQuestions())[0]);
    assert.doesNotMatch(await acme.text('partners'), /blocked/);
  });

  it('e2e / lending / the tasks of a removed partner end on both sides, and are no dead letters', async () => {
    await Promise.all([acme, globex].map((node) => node.write('orgs.yaml', 'orgs: {}')));
    await eventually('nothing waits at globex', async () => (await listQuestions()).length === 0);
    await eventually('the event ends at acme', async () => (await explainPull(waiting)).settled);
    const task = (await explainPull(waiting)).tasks.find(({ slot }) => slot === THEIRS);
    assert.match(task?.dead ?? '', /no longer names globex/);
    assert.deepEqual([await json(acme, 'dlq', 'ls'), await json(globex, 'dlq', 'ls')], [[], []]);
    assert.equal(model.getRequests().length, 1);
  });

  it('e2e / lending / an event that is not shared gets the own review, and explain says why', async () => {
    await alice.push({ branch: 'three', files: { 'c.ts': 'export const c = 1;\n' } });
    const number = await alice.openPull({ head: 'three' });
    await eventually('its end', async () => (await explainPull(number)).settled);
    const { eventId, settled, tasks } = await explainPull(number);
    assert.deepEqual([settled?.outcome, tasks.map(({ slot }) => slot)], ['done', ['security-general']]);
    assert.match(
      await acme.text('explain', eventId),
      /not shared +orgs\.yaml does not allow sharing the event with security-general of globex/,
    );
  });
});
