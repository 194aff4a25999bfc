// Needs its own process: each lab adds a hook.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadTemplates } from '../../../daemon/adapters/templates/templates.ts';
import { REPOSITORY_TASK_TYPE } from '../../../protocols/work/campaign.ts';
import { parseBrief } from '../../../protocols/work/proposal.ts';
import { getConversation } from '../../../roles/replica/queries/conversation.ts';
import { issueEvent, meshEvent } from '../../fakes/events.ts';
import { offerAlert } from '../../unit/agents/investigate/alert-node.ts';
import { openGitHubLab } from '../forge/github-lab.ts';
import { send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, GENERAL } from './scene.ts';

const SIGNAL = new AbortController().signal;
const CAMPAIGN = 'when: { schedule: "0 6 * * MON", repositories: [acme/*] }';
const PROPOSAL = { title: 'Move to Node 24', text: 'Change `engines`.' };

async function openForge() {
  const lab = await openGitHubLab();
  return { ...lab, options: { forge: lab.forge, adapters: lab.effects, templates: loadTemplates() } };
}

/** The output, the answer, and the title of the issue. */
const CAMPAIGNS = {
  'only text is proposed as an issue': ['issue', PROPOSAL.text, 'Helper'],
  'JSON without a proposal proposes nothing': ['issue', { analysis: 'All links work.' }, undefined],
  'a proposal becomes a brief that no waiver covers': [
    'pull-request',
    { analysis: '', proposal: PROPOSAL },
    PROPOSAL.title,
  ],
  'an empty answer proposes nothing': ['issue', { analysis: '' }, undefined],
} as const;
for (const [id, [output, answer, title]] of Object.entries(CAMPAIGNS)) {
  test(`endpoint / campaign / ${id}`, async (t) => {
    const { repository, forge, options } = await openForge();
    const { url, calls } = await startService(t, send(answer, 200, { 'content-type': 'text/plain' }));
    const node = await bootWithService({ url }, `${CAMPAIGN}\noutput: ${output}`, options);
    const about = { type: REPOSITORY_TASK_TYPE, kind: 'other', subject: `${repository}@generals/${GENERAL}` };
    await offerAlert(node, meshEvent({ ...about, data: { defaultBranch: 'main' } }), 0, GENERAL);
    const { result, error } = await awaitEnd(node);
    assert.deepEqual(
      [error, result?.incomplete, calls.map(({ body }) => [body.output, body.data.repository])],
      [undefined, undefined, [[output, repository]]],
    );
    const issues = (await forge.ownIssues?.({ repository }, SIGNAL)) ?? [];
    assert.deepEqual(
      issues.map((issue) => [issue.title, issue.body.includes(PROPOSAL.text)]),
      title ? [[title, true]] : [],
    );
    const brief = parseBrief(getConversation(result?.proposal?.subject ?? '', node.disk));
    assert.equal(brief?.untrusted, output === 'pull-request' ? 'the answer of a service' : undefined);
  });
}

for (const [id, second, comments] of [
  ['a null proposal keeps the open one', { analysis: 'As last week.', proposal: null }, []],
  ['an obsolete proposal gets the reason', { analysis: 'It is done.', proposal: null, obsolete: true }, [true]],
] as const) {
  test(`endpoint / campaign / ${id}`, async (t) => {
    const { repository, forge, options } = await openForge();
    const answers = [{ analysis: '', proposal: PROPOSAL }, second];
    const { url } = await startService(t, (response) => send(answers.shift())(response));
    const node = await bootWithService({ url }, `${CAMPAIGN}\noutput: issue`, options);
    const about = { type: REPOSITORY_TASK_TYPE, kind: 'other', subject: `${repository}@generals/${GENERAL}` };
    for (const run of [0, 1]) {
      const event = meshEvent({ ...about, id: `github:run-${run}`, data: { defaultBranch: 'main' } });
      await offerAlert(node, event, 0, GENERAL);
      assert.equal((await awaitEnd(node, run)).error, undefined);
    }
    const [issue = assert.fail(), ...others] = (await forge.ownIssues?.({ repository }, SIGNAL)) ?? [];
    const { items } = await forge.comments({ repository, number: issue.number }, SIGNAL);
    assert.deepEqual(
      [
        issue.title,
        issue.body.includes(PROPOSAL.text),
        others,
        items.map(({ body }) => body.includes(second.analysis)),
      ],
      [PROPOSAL.title, true, [], comments],
    );
  });
}

for (const [output, comments] of [
  ['comment', 1],
  ['label', 0],
] as const) {
  test(`endpoint / labels / the output ${output} sets the labels of the answer`, async (t) => {
    const { repository, forge, options, as } = await openForge();
    const { url, calls } = await startService(t, send({ analysis: 'A crash.', labels: ['bug'] }));
    const node = await bootWithService({ url }, `when: issue\noutput: ${output}\nlabels: [bug, docs]`, options);
    const at = { repository, number: await as('alice').openIssue({ title: 'It crashes' }) };
    await offerAlert(node, issueEvent({ number: at.number, labels: [] }), 0, GENERAL);
    await awaitEnd(node);
    assert.deepEqual(
      [calls[0]?.body.labels, (await forge.issue(at, SIGNAL)).labels, (await forge.comments(at, SIGNAL)).items.length],
      [['bug', 'docs'], ['bug'], comments],
    );
  });
}
