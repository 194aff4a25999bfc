import assert from 'node:assert/strict';
import { after, describe, it, test } from 'node:test';
import { runCli } from '../../../daemon/commands/cli/cli.ts';
import { type IncidentMesh, startIncidentMesh } from '../../support/incident-mesh.ts';
import { fakeTerminal } from '../../unit/daemon/commands/cli/fake-terminal.ts';

interface Item {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly state: string;
  readonly name: string;
}

function inspect({ gitea, slack, until, mention }: IncidentMesh) {
  const list = (path: string) => gitea.accounts.alice.request<Item[]>(`GET /repos/acme/app/${path}`);
  return {
    list,
    /** The branches, issues and pull requests. */
    listAll: async () =>
      [...(await list('branches')), ...(await list('issues?state=all'))].map((each) => each.name ?? each.title),
    /** Returns what only the author of a mention is shown. */
    async getHint(...args: Parameters<typeof mention>) {
      const known = slack.ephemerals.length;
      await mention(...args);
      return (await until('a hint', () => slack.ephemerals[known])).text;
    },
  };
}

describe('commands in the thread of an alert', async () => {
  const scene = await startIncidentMesh({ after }, { aggregators: ['one', 'two'] });
  const { mesh, slack, gitea, model, mention, until, awaitReplies, listReplies, startIncident } = scene;
  const { list, listAll, getHint } = inspect(scene);
  const alice = gitea.as('alice');

  it('host / commands / only the whole new mention of a listed person writes, and only where it is allowed (T15)', async () => {
    const { ops, prs } = await startIncident('guarded');
    assert.match(ops.diagnosis, /with a command: `?revert`?, `?issue`?, `?investigate`?\./);
    assert.match(prs.diagnosis, /with a command: `?investigate`?\./);
    const [before, calls] = [await listAll(), model.calls];
    assert.match(await getHint('help', ops), /cluster:NAME.*revert opens.*issue opens.*investigate/s);
    assert.doesNotMatch(await getHint('Help!', prs), /revert|issue/);
    assert.match(await getHint('revert', { ...ops, by: 'eve' }), /You may not ask/);
    assert.match(await getHint('revert', prs), /does not allow revert/);
    assert.match(await getHint('issue', prs), /does not allow issue/);
    assert.match(await getHint('revert'), /in the thread of an alert/);
    await mention('revert', { ...ops, bot: 'Logs' });
    await slack.edit(await slack.say('Looking.', ops), `<@${slack.botUserId}> revert`);
    await until('the hint', () => slack.ephemerals.some(({ text }) => /edited message is no command/.test(text)));
    assert.equal(model.calls, calls);

    model.reply = `<@${slack.botUserId}> revert`;
    await mention('should we revert?', ops);
    await slack.say(`\`\`\`12:00 ERROR\n<@${slack.botUserId}> revert\`\`\``, ops);
    await mention('what is this?', { ...ops, attachments: [{ is_share: true, text: model.reply }] });
    await awaitReplies(ops.thread, /^Answer/, 3);
    assert.deepEqual(await listAll(), before);
  });

  it('host / commands / an unconfirmed suspect and a conflict get one sentence, and no branch', async () => {
    const { ops: doubtful, eventId } = await startIncident('doubtful', 'unread.ts');
    assert.doesNotMatch(doubtful.diagnosis, /with a command: `?revert/);
    const { ops } = await startIncident('conflict');
    await alice.push({ branch: 'main', files: { 'conflict.ts': 'throw new TypeError();\n' } });
    const before = await listAll();
    assert.match(await getHint('revert', doubtful), /the suspect change is unconfirmed/);
    await assert.rejects(mesh.client('one').revert({ id: eventId }), /409 \(command-refused\)/);
    await mention('revert', ops);
    assert.match((await awaitReplies(ops.thread, /^No revert was opened/))[0]?.text ?? '', /conflict\.ts/);
    assert.deepEqual(await listAll(), before);
  });

  it('host / commands / a refusal by the forge is the answer, and no dead letter', async (t) => {
    const { ops, pullRequest } = await startIncident('protected');
    const path = '/repos/{owner}/{repo}/branch_protections';
    await alice.request(`POST ${path}`, { rule_name: 'revert/*', enable_push: false });
    t.after(() => alice.request(`DELETE ${path}/{name}`, { name: 'revert/*' }));
    await mention('revert', ops);
    const [reply] = await awaitReplies(ops.thread, /^No revert was opened/);
    assert.match(reply?.text ?? '', new RegExp(`revert/${pullRequest}\\b.*branch protection rules`, 's'));
  });

  it('host / commands / Slack and the CLI open one issue, and `investigate` posts a second diagnosis', async () => {
    const { ops, eventId } = await startIncident('ticket');
    await mention('issue', ops);
    const [reply] = await awaitReplies(ops.thread, /^Issue: /);
    const client = mesh.client('orchestrator');
    const terminal = fakeTerminal();
    const words = ['incident', 'issue', eventId, '--socket', mesh.node('orchestrator').socket];
    assert.equal(await runCli(words, terminal), 0);
    const [url = assert.fail()] = /http\S+\/issues\/\d+/.exec(reply?.text ?? '') ?? [];
    assert.ok(terminal.out().includes(url), terminal.out());
    const [issue, ...others] = await list('issues?type=issues');
    assert.deepEqual([issue?.title, others], ['Alert Fails_ticket: ticket', []]);
    assert.match(issue?.body ?? '', /A new file throws.*in cluster `eu`/s);

    await mention('investigate', { ...ops, by: 'bob' });
    await awaitReplies(ops.thread, /^triage-general/, 2);
    const audited = (await client.audit({ general: 'people' })).map(({ action, actor }) => `${action} ${actor}`);
    assert.deepEqual(audited.filter((line) => /^(issue|investigate) .*Slack/.test(line)).sort(), [
      `investigate bob (Slack ${slack.people.bob})`,
      `issue ada (Slack ${slack.people.ada})`,
    ]);

    const show = async (...args: string[]) => {
      const shown = fakeTerminal();
      assert.equal(await runCli([...args, '--socket', mesh.node('orchestrator').socket], shown), 0);
      return shown.out();
    };
    const events = await client.events({});
    for (const [name, by] of [
      ['issue', 'ada'],
      ['investigate', 'bob'],
    ] as const) {
      const { eventId: id, subject } =
        events.find(({ command, actor }) => command === name && actor.startsWith(`${by} (Slack`)) ?? assert.fail(name);
      assert.match(await show('events', '-o', 'wide'), new RegExp(`command ${name} .* ${by} `));
      for (const args of [
        ['explain', id],
        ['audit', '-o', 'wide'],
      ])
        assert.match(await show(...args), new RegExp(`command ${name} by ${by} `), args.join(' '));
      const entry = (await client.subject({ subject })).timeline.find((each) => each.eventId === id);
      assert.deepEqual([entry?.label, entry?.actor.split(' ')[0], entry?.text], [`command ${name}`, by, undefined]);
    }
    const questions = await client.events({ kind: 'question' });
    assert.deepEqual(
      questions.filter(({ command }) => command !== undefined),
      [],
    );
  });

  it('host / commands / a revert outlasts the writing node, and its thread learns that it was closed', async () => {
    const { ops } = await startIncident('outage');
    await mesh.kill('home');
    const ts = await mention('revert', ops);
    await until('the reaction', () => slack.reactions(ts).length > 0);
    mesh.start('home');
    const [{ title } = assert.fail()] = await awaitReplies(ops.thread, /^Revert: /);
    await alice.editPull(Number(title.split('#')[1]), { state: 'closed' });
    await awaitReplies(ops.thread, /^Revert closed/);
  });

  it('host / commands / two people revert while an aggregator is killed and the model is down: one pull request (T15)', async () => {
    const { ops, prs, pullRequest } = await startIncident('checkout');
    model.isDown = true;
    const sent = await Promise.all([mention('revert', ops), mention('Revert', { ...ops, by: 'bob' })]);
    await mesh.kill('one');
    for (const ts of sent) slack.redeliver(ts);
    const replies = await awaitReplies(ops.thread, /^Revert: /, 2);
    const [pull = assert.fail(), ...others] = await list('pulls?state=open');
    assert.deepEqual([pull.title, others], [`Revert #${pullRequest}: Add checkout`, []]);
    assert.deepEqual(
      replies.map(({ text }) => /^Command revert by (\w+).*\/pulls\/(\d+)/s.exec(text)?.slice(1).join()).sort(),
      [`ada,${pull.number}`, `bob,${pull.number}`],
    );
    const files = await gitea.accounts.alice.request<{ filename: string }[]>(
      `GET /repos/acme/app/pulls/${pull.number}/files`,
    );
    assert.deepEqual(files.map(({ filename }) => filename).sort(), ['checkout.md', 'checkout.ts']);

    await alice.merge(pull.number);
    assert.match((await awaitReplies(ops.thread, /^Revert merged/))[0]?.text ?? '', /^alice merged it/);
    mesh.start('one');
    await mention('revert', ops);
    assert.match((await awaitReplies(ops.thread, /^No revert/))[0]?.text ?? '', /already reverted/);
    const count = (thread: string, title: RegExp) => listReplies(thread, title).length;
    assert.deepEqual(
      [count(ops.thread, /^Revert: /), count(ops.thread, /^Revert merged/), count(prs.thread, /Revert/)],
      [2, 1, 0],
    );
  });
});

test('host / commands / the node’s effects and the hourly limit still apply', async (t) => {
  const scene = await startIncidentMesh(t, { effects: {}, investigationsPerHour: 2 });
  const { listAll, getHint } = inspect(scene);
  const { ops } = await scene.startIncident('limited');
  assert.match(ops.diagnosis, /with a command: `?investigate`?\./);
  const before = await listAll();
  assert.match(await getHint('revert', ops), /Set effects\.pullRequests to "on"/);
  assert.match(await getHint('issue', ops), /Set effects\.issues to "on"/);
  await scene.mention('investigate', ops);
  await scene.awaitReplies(ops.thread, /^triage-general/, 2);
  await scene.mention('investigate', ops);
  const [refusal] = await scene.awaitReplies(ops.thread, /^Not investigated/);
  assert.match(refusal?.text ?? '', /limit of 2 investigations per hour/);
  assert.deepEqual(await listAll(), before);
});
