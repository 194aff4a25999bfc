import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { parseEffectKey } from '../../protocols/effects/marker.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testInstall } from './mesh.ts';

const REPOSITORY = 'acme/app';
const WAIT_MS = 60_000;
const BUG = 'Steps:\n1. upgrade to version 2.1\n2. open the list\nI expected pages, but there are none.';

describe('a product owner at GitHub, without a model', () => {
  let lab: GitHubLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: REPOSITORY, files: { 'README.md': '# App\n' } }] });
    const made = await testInstall({
      generals: ['product-owner-general', 'developer-general'],
      env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token },
      overrides: {
        effects: { comments: 'on', labels: 'on', pullRequests: 'on' },
        sandbox: { enabled: 'off' },
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
        // There are no other generals, and only its labels are set.
        routes: [{ name: 'issue-sorted', enabled: false }],
      },
    });
    mesh = made.mesh;
    stop = made.end;
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await stop?.();
    await lab.stop();
  });

  const place = (number: number) => ({ owner: 'acme', repo: 'app', issue_number: number });
  const commentsOn = async (number: number): Promise<string[]> =>
    (
      await lab.as('alice').all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: number })
    ).map(({ body }) => String(body));
  const ofMesh = async (number: number): Promise<string[]> => {
    const { data } = await lab
      .client('alice')
      .request('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', place(number));
    const comments = data as { user: { login: string }; body: string }[];
    const isOurs = (body: string) => parseEffectKey(body) !== undefined && body.startsWith('### Product owner');
    return comments.filter(({ user, body }) => user.login === 'mesh-bot' && isOurs(body)).map(({ body }) => body);
  };
  const labelsOf = async (number: number): Promise<string[]> => {
    const { data } = await lab
      .client('alice')
      .request('GET /repos/{owner}/{repo}/issues/{issue_number}', place(number));
    return (data as { labels: { name: string }[] }).labels.map(({ name }) => name);
  };
  const isLabeled = (number: number, label: string) =>
    waitFor(`#${number} to be ${label}`, async () => (await labelsOf(number)).join() === label, WAIT_MS);
  /** Returns the outcomes of all events of an issue once none is open, except what cannot be built here. */
  const settled = async (number: number): Promise<readonly ExplainView[]> => {
    const client = mesh.client(NODE);
    const stories = async () => {
      // An event that is still on its way would count as settled.
      await lab.deliveries.idle();
      const lines = await client.events({ limit: 200 });
      const ofIssue = lines.filter(({ subject }) => subject === `${REPOSITORY}#${number}`);
      return Promise.all(ofIssue.map(({ eventId }) => client.explain(eventId)));
    };
    const isSettled = ({ settled, tasks }: ExplainView) => settled !== undefined || tasks.some(isUnequipped);
    await waitFor('all events to settle', async () => (await stories()).every(isSettled), WAIT_MS);
    return stories();
  };
  const isUnequipped = ({ attempts }: ExplainView['tasks'][number]) =>
    attempts.some(({ error = '' }) => /needs a model/.test(error));
  /** Returns the events that started a development. */
  const developed = async (number: number): Promise<string[]> =>
    (await settled(number)).flatMap(({ kind, tasks }) =>
      tasks.some(({ general }) => general === 'developer-general') ? [kind] : [],
    );
  const openApproval = async (number: number) => {
    const lines = await mesh.client(NODE).approvals();
    return lines.find(({ subject }) => subject === `${REPOSITORY}#${number}`);
  };

  it('e2e / product owner / asks, reads the answer, and a member’s ok of exactly that text starts the development, once', async () => {
    const alice = lab.as('alice');
    const number = await alice.openIssue({ title: 'The list crashes', body: 'It is bad.' });
    await isLabeled(number, 'needs-clarification');
    const [questions = ''] = await ofMesh(number);
    assert.match(questions, /Fixed rules suggest that details are missing/);
    assert.match(questions, /Which version is it\?/);

    await alice.editIssue(number, { body: BUG });
    await isLabeled(number, 'ready-for-dev');
    await waitFor('the approval to be asked for', async () => (await openApproval(number)) !== undefined, WAIT_MS);
    const { textHash = '' } = (await openApproval(number)) ?? {};
    const said = await ofMesh(number);
    assert.equal(said.length, 2, said.join('\n---\n'));
    const [, code = ''] = /\/mindmesh ok ([0-9a-f]{12})/.exec(said[1] ?? '') ?? [];
    assert.equal(code, (await openApproval(number))?.code);
    assert.ok(!textHash.startsWith(code), 'nobody can prepare two texts for it');

    await lab.as('mallory').comment(number, '/mindmesh ok');
    await lab.as('mesh-bot').comment(number, `/mindmesh ok ${textHash}`);
    await alice.comment(number, `/mindmesh ok ${textHash.slice(0, 7)}`);
    await alice.comment(number, '> /mindmesh ok');
    assert.deepEqual(await developed(number), [], 'by nobody who may, of no other text, and not by a quote');

    const approval = await alice.comment(number, `Fine.\n\n/mindmesh ok ${code.slice(0, 7)}`);
    await waitFor('it to be approved', async () => (await openApproval(number)) === undefined, WAIT_MS);
    assert.deepEqual(await developed(number), ['issue_commented']);
    const [word] = (await mesh.client(NODE).approvals({ all: true })).filter(({ subject }) =>
      subject.endsWith(`#${number}`),
    );
    assert.deepEqual([word?.state, word?.by, word?.via], ['approved', 'alice', 'comment']);
    assert.equal((await ofMesh(number)).length, 2, 'nothing was said twice');

    const [typo, stranger] = [await alice.comment(number, '/mindmesh aprove'), lab.as('mallory')];
    const ignored = [
      await stranger.comment(number, '/mindmesh aprove'),
      await stranger.comment(number, '/mindmesh ok'),
    ];
    const helped = async () => (await commentsOn(number)).filter((body) => body.includes('is not a command'));
    await waitFor('help with a command', async () => (await helped()).length > 0, WAIT_MS);
    await waitFor('the approval to be confirmed', () => lab.reactions.on(approval).length > 0, WAIT_MS);
    await settled(number);
    assert.deepEqual(lab.reactions.on(approval), ['mesh-bot +1']);
    assert.deepEqual(
      [typo, ...ignored].flatMap((id) => lab.reactions.on(id)),
      [],
    );
    assert.deepEqual(
      (await helped()).map((body) => body.split('. ')[0]),
      ['`/mindmesh aprove` is not a command'],
    );
  });

  it('e2e / product owner / an approval on the command line starts it too, and an edit revokes the approval', async () => {
    const alice = lab.as('alice');
    const number = await alice.openIssue({ title: 'The list crashes again', body: BUG });
    await isLabeled(number, 'ready-for-dev');
    await waitFor('the approval to be asked for', async () => (await openApproval(number)) !== undefined, WAIT_MS);
    const first = (await openApproval(number))?.textHash;
    await alice.editIssue(number, { body: `${BUG}\nAlso in version 2.2.` });
    const isOther = async () => {
      const hash = (await openApproval(number))?.textHash;
      return hash !== undefined && hash !== first;
    };
    await waitFor('the other text to be asked for', isOther, WAIT_MS);
    const client = mesh.client(NODE);
    const answer = await client.approve({ subject: `${REPOSITORY}#${number}`, verdict: 'approved', by: 'ada' });
    const by = `ada, by the socket of ${userInfo().username}`;
    assert.deepEqual([answer.state, answer.by, answer.textHash === first], ['approved', by, false]);
    await waitFor('development to begin', async () => (await developed(number)).length > 0, WAIT_MS);
    assert.deepEqual(await developed(number), ['issue_updated']);
  });

  it('e2e / product owner / a denial has the same effects by comment and on the command line', async () => {
    const denials = {
      '`alice`': (number: number) => lab.as('alice').comment(number, '/mindmesh deny Not now.'),
      'An operator of mindmesh': (number: number) =>
        mesh.client(NODE).approve({ subject: `${REPOSITORY}#${number}`, verdict: 'denied', reason: 'Not now.' }),
    };
    for (const [who, deny] of Object.entries(denials)) {
      const number = await lab.as('alice').openIssue({ title: 'The list crashes at night', body: BUG });
      await isLabeled(number, 'ready-for-dev');
      await settled(number);
      await deny(number);
      await isLabeled(number, '');
      await lab.as('bob').comment(number, '/mindmesh ok');
      const refusal = `Nothing was approved. ${who} denied the development of this issue. Reason: Not now.`;
      const isRefused = async () => (await commentsOn(number)).some((body) => body.startsWith(refusal));
      await waitFor('the reply', isRefused, WAIT_MS);
      assert.deepEqual(await developed(number), []);
      await lab.as('bob').comment(number, '/mindmesh ok anyway');
      await waitFor('development to begin', async () => (await developed(number)).length > 0, WAIT_MS);
    }
  });

  it('e2e / product owner / GitHub decides whether a member with a private membership may approve', async () => {
    const number = await lab.as('alice').openIssue({ title: 'The list crashes once more', body: BUG });
    await isLabeled(number, 'ready-for-dev');
    lab.permissions.give('eli', 'read');
    await lab.as('eli').comment(number, '/mindmesh ok');
    assert.deepEqual(await developed(number), [], 'with read access alone');
    lab.permissions.give('eli', 'write');
    await lab.as('eli').comment(number, '/mindmesh ok');
    await waitFor('development to begin', async () => (await developed(number)).length > 0, WAIT_MS);
    assert.deepEqual(await developed(number), ['issue_commented']);
  });
});
