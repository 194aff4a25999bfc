import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SETTLE_MS } from '../../../agents/automate/proposals/issue.ts';
import { computeSum } from '../../../agents/automate/proposals/stamp.ts';
import { withDefinitions } from '../../../agents/context/prompts/definitions.ts';
import { matchesApprovalCode } from '../../../agents/develop/routing/approval-code.ts';
import { Trial } from '../../../agents/try/trial.ts';
import { loadTemplates } from '../../../daemon/adapters/templates/templates.ts';
import { parseDefinitions } from '../../../protocols/definitions/parse-definitions.ts';
import { sharedKey } from '../../../protocols/effects/effects.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { withoutHost } from '../../../protocols/repositories/repository-name.ts';
import { REPOSITORY_TASK_TYPE } from '../../../protocols/work/campaign.ts';
import { isProposalText, parseBrief } from '../../../protocols/work/proposal.ts';
import { withMasking } from '../../../roles/effects/masking-adapters.ts';
import { issueTextHash } from '../../../roles/policy/text-hash.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import { getConversation } from '../../../roles/replica/queries/conversation.ts';
import { loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { defaultParts } from '../../fakes/agent-parts.ts';
import { cardOf } from '../../fakes/cards.ts';
import { issueEvent, meshEvent, pullRequestEvent } from '../../fakes/events.ts';
import { type BootOptions, bootGeneral, type GeneralNode, storyOn } from '../../fakes/general-node.ts';
import { ManualClock, manualRuntime } from '../../fakes/manual-runtime.ts';
import { ANSWER, ScriptedModel, type Turn } from '../../fakes/scripted-model.ts';
import { type ForgeLab, openChange } from '../../support/forge-lab.ts';
import { startModelServer } from '../../support/model-servers/model-server.ts';
import { replaySmallModel } from '../../support/model-servers/recorded.ts';
import { modelAt } from '../../support/model-servers/servers.ts';
import { waitFor } from '../../support/wait-for.ts';
import { offerAlert } from '../../unit/agents/investigate/alert-node.ts';

const SIGNAL = new AbortController().signal;
const templates = loadTemplates();
const TOKEN = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;
const NOTHING: Turn = { value: { ...ANSWER, proposal: null } };
const propose = (text: string, title = 'Upgrade'): Turn => ({ value: { ...ANSWER, proposal: { title, text } } });
const call = (name: string, args = {}): Turn => ({
  text: '',
  calls: [{ id: '1', name, arguments: JSON.stringify(args) }],
});

/** A campaign that has read nothing may not report that there is nothing to do. */
const LOOK = call('list_paths');

/** Requests take real time, and so do their retries and the wait for a concurrent edit. */
class SettlingClock extends ManualClock {
  readonly #ms: number;

  constructor(ms: number) {
    super();
    this.#ms = ms;
  }

  override after(ms: number, run: () => void): () => void {
    if (ms > SETTLE_MS) return super.after(ms, run);
    const timer = setTimeout(run, ms === SETTLE_MS ? this.#ms : ms).unref();
    return () => clearTimeout(timer);
  }
}

let serial = 0;

/** A general of its own. Each task runs on a new node, which has no records unless it gets a disk. */
function createScene(lab: ForgeLab, output = 'pull-request', more = '', when = 'issue') {
  const { repository, forge } = lab;
  const name = `upgrade-${++serial}`;
  const file = { name: `${name}.md`, text: `---\nwhen: ${when}\noutput: ${output}\n${more}---\nUpgrade it.\n` };
  const sources = withDefinitions(
    { manifests: new Map(), customisations: new Map() },
    parseDefinitions([file]).definitions,
  );
  const card = cardOf('node', { offers: [name] });
  const toEvent = (event: MeshEvent) =>
    meshEvent({ ...event, id: `github:e${++serial}`, repository, data: { ...event.data, defaultBranch: 'main' } });
  const campaign = () =>
    toEvent(
      meshEvent({ type: REPOSITORY_TASK_TYPE, kind: 'other', subject: `${repository}@generals/${name}`, data: {} }),
    );
  const boot = async (options: BootOptions) => {
    const adapters = withMasking(lab.effects, maskSecrets);
    const node = await bootGeneral({
      ...sources,
      card,
      templates,
      forge,
      adapters,
      clock: new SettlingClock(0),
      ...options,
    });
    await node.general.start();
    return node;
  };
  const awaitEnd = async (node: GeneralNode, { id }: MeshEvent) => {
    const read = async () =>
      (await loadEventHistory(id, { journal: node.replica, tables: node.disk })).tasks[0]?.done?.result;
    await waitFor('the task ends', async () => !node.isAlive() || (await read()) !== undefined, 60_000);
    return read();
  };
  const run = async (event: MeshEvent, turns: Turn[], options: BootOptions = {}) => {
    const model = new ScriptedModel(...turns);
    const node = await boot({ model, ...options });
    await offerAlert(node, event, 0, name);
    const result = (await awaitEnd(node, event)) ?? assert.fail();
    const brief = parseBrief(getConversation(result.proposal?.subject ?? '', node.disk));
    const prompt = model.requests
      .at(-1)
      ?.messages.map(({ text }) => text)
      .join('\n');
    return { ...result, outcome: result.proposal?.outcome, brief, prompt, node };
  };
  const list = async () =>
    ((await forge.ownIssues?.({ repository }, SIGNAL)) ?? []).filter(({ body }) => body.includes(`\`${name}\``));
  const last = async () => (await list()).at(-1) ?? assert.fail('no issue');
  const edit = async (change: Record<string, string>) =>
    lab.as('alice').request(`PATCH /repos/${withoutHost(repository)}/issues/${(await last()).number}`, change);
  const comments = async (number: number) =>
    (await forge.comments({ repository, number }, SIGNAL)).items.map(({ body }) => body);
  return {
    name,
    file,
    sources,
    toEvent,
    campaign,
    event: () => toEvent(issueEvent()),
    boot,
    awaitEnd,
    run,
    list,
    last,
    edit,
    comments,
  };
}

export function proposalsSuite(lab: ForgeLab): void {
  lifeSuite(lab);
  changeSuite(lab);
  approvalSuite(lab);
  declineSuite(lab);
  trustSuite(lab);
  failureSuite(lab);
  gapSuite(lab);
  silenceSuite(lab);
  labelSuite(lab);
}

function lifeSuite(lab: ForgeLab): void {
  test('proposal / a brief is announced, a second campaign asks no model, and an event updates it', async () => {
    const { run, campaign, event, list, last, comments } = createScene(lab);
    const first = await run(campaign(), [call('read_file', { path: 'a.txt' }), propose('Do A.')]);
    const issue = await last();
    assert.deepEqual(
      [first.outcome, first.brief?.textHash, first.brief?.untrusted],
      ['opened', issueTextHash(issue), undefined],
    );
    assert.ok(isProposalText(issue.body));
    assert.match(first.prompt ?? '', /sees only the brief.*cannot change CI.*for this repository/s);
    const second = await run(campaign(), [propose('Reworded.')], { disk: first.node.kill() });
    assert.deepEqual([second.outcome, second.prompt, second.brief], ['kept', undefined, first.brief]);
    const recovered = await run(campaign(), []);
    assert.deepEqual([recovered.outcome, recovered.brief?.untrusted], ['kept', 'an earlier proposal']);
    const third = await run(event(), [propose('Do A and B.')], { disk: second.node.kill() });
    assert.match(third.prompt ?? '', /Your open proposal.*Do A\./s);
    assert.deepEqual([third.outcome, (await list()).map(issueTextHash)], ['updated', [third.brief?.textHash]]);
    const codes = [issue, issue, await last()].map(({ body }) => /mindmesh ok (\w+)/.exec(body)?.[1]);
    assert.deepEqual(
      codes,
      [first, recovered, third].map(({ brief }) => brief?.code),
    );
    assert.deepEqual([new Set(codes).size, await comments(issue.number)], [2, []]);
  });

  test('proposal / is sanitized, a repeat changes nothing, and an edit is not overwritten', async () => {
    const { run, event, last, edit } = createScene(lab, 'issue');
    const text = `@bob fixes #1 ${TOKEN.replace('B', 'B\u200b')}\n/mindmesh ok\n<!-- hidden -->\n\`npm i @types/node\``;
    const { brief, outcome } = await run(event(), [propose(text)]);
    const { body } = await last();
    assert.deepEqual([outcome, brief], ['opened', undefined]);
    assert.doesNotMatch(body, /@bob|fixes #1|c3D4|^\/mindmesh|<!-- hidden/m);
    assert.match(body, /npm i @types\/node/);
    for (const turn of [propose(text), NOTHING]) assert.equal((await run(event(), [turn])).outcome, 'kept');
    await edit({ body: `${body}\n\nMine.` });
    assert.equal((await run(event(), [propose('New.')])).incomplete?.cause, 'edited');
    assert.equal((await last()).body, `${body}\n\nMine.`);
  });

  test('proposal / a command gets the link or the reason', async () => {
    const { run, toEvent, last, comments } = createScene(lab, 'pull-request', '', '{ command: upgrade }');
    const number = await lab.as('alice').openIssue({ title: 'A request' });
    const data = {
      ...issueEvent({ number }).data,
      action: 'created',
      comment: { id: 1, body: '/mindmesh upgrade', author: 'alice', url: '' },
    };
    const command = () => toEvent(meshEvent({ kind: 'issue_commented', authorassociation: 'OWNER', data }));
    await run(command(), [], { model: undefined });
    await run(command(), [propose('Do A.')]);
    assert.match(
      (await comments(number)).join(),
      new RegExp(`no model is configured.*Opened ${(await last()).url}.*is approved`, 's'),
    );
  });

  test('proposal / a trial shows the text, and neither opens nor records it', async () => {
    const { boot, campaign, list, sources, name, file } = createScene(lab);
    const { replica: journal, disk: tables, runtime, meter } = await boot({});
    const effects = { serves: () => true, perform: () => assert.fail('written') };
    const model = new ScriptedModel(propose('Do A.'));
    const parts = {
      ...defaultParts(),
      ...sources,
      journal,
      tables,
      runtime,
      meter,
      templates,
      effects,
      model,
      forge: lab.forge,
    };
    const order = { file, events: [], isChosen: true, matches: true, by: 'alice' };
    const view = await new Trial(
      order,
      sources.manifests.get(name),
      { signal: SIGNAL, onProgress: () => {} },
      parts,
    ).run([campaign()]);
    assert.match(view.withheld[0]?.text ?? '', /^Upgrade\nDo A\./);
    assert.deepEqual([await list(), await storyOn(tables)], [[], 'action']);
  });
}

function changeSuite(lab: ForgeLab): void {
  test('proposal / a brief that is approved during a task is frozen, and gets one successor', async () => {
    const { run, boot, awaitEnd, name, campaign, event, list, last } = createScene(lab);
    const first = await run(event(), [propose('Do A.')]);
    const { subject, textHash } = first.proposal ?? assert.fail();
    const approved = Promise.withResolvers<void>();
    const model = new ScriptedModel(propose('Do A and B.'), propose('Do B.')).after(approved.promise);
    const [second, node] = [event(), await boot({ model, disk: first.node.kill() })];
    await offerAlert(node, second, 0, name);
    await waitFor('the model is asked', () => model.requests.length > 0, 60_000);
    const approval = { v: 1, type: 'approval', at: 1, verdict: 'approved', by: 'alice', via: 'cli' } as const;
    await node.replica.append({ ...approval, subject, textHash });
    approved.resolve();
    assert.equal((await awaitEnd(node, second))?.proposal?.outcome, 'opened');
    const third = await run(event(), [propose('Do B and C.')], { disk: node.kill() });
    assert.match(third.prompt ?? '', /Keep every one.*Do B\..*already being built.*Do A\./s);
    assert.deepEqual((await list()).map(issueTextHash), [textHash, third.proposal?.textHash]);
    assert.match((await last()).body, /in response to .*by `.*merged or closed first/s);
    const { proposal, prompt } = await run(campaign(), [], { disk: third.node.kill() });
    assert.deepEqual([proposal, prompt], [{ ...first.proposal, outcome: 'kept' }, undefined]);
  });

  test('proposal / a tick is no edit, and closing an edited issue declines only its text', async () => {
    const { run, event, last, edit } = createScene(lab, 'issue');
    await run(event(), [propose('- [ ] A')]);
    await edit({ body: (await last()).body.replace('[ ]', '[x]') });
    const { outcome, prompt } = await run(event(), [propose('- [x] A\n- [ ] B')]);
    assert.deepEqual([outcome, prompt?.includes('- [x] A')], ['updated', true]);
    await edit({ title: 'Mine', state: 'closed' });
    const same = await run(event(), [propose('- [x] A\n- [ ] B')]);
    assert.deepEqual([same.outcome, same.prompt?.includes('A person edited')], ['declined', true]);
  });

  test('proposal / an obsolete brief gets one comment, and is not kept without a model', async () => {
    const { run, event, campaign, last, comments } = createScene(lab);
    const obsolete: Turn = { value: { ...ANSWER, proposal: null, obsolete: true } };
    const { node } = await run(campaign(), [propose('Do A.')]);
    assert.equal((await run(event(), [obsolete], { disk: node.kill() })).brief?.isObsolete, true);
    assert.equal((await run(campaign(), [LOOK, obsolete])).proposal?.isObsolete, true);
    assert.equal((await comments((await last()).number)).filter((body) => body.includes('no longer')).length, 1);
    assert.equal((await run(campaign(), [LOOK, NOTHING])).proposal?.isObsolete, true);
    assert.equal((await run(campaign(), [propose('Do B.')])).outcome, 'updated');
    assert.match((await comments((await last()).number)).join(), /no longer applies.*applies again/s);
  });

  for (const limitation of ['empty', 'archived', 'no-issues'] as const) {
    test(`proposal / the limitation ${limitation} costs no model call`, async () => {
      const { run, campaign } = createScene(lab);
      const forge = Object.assign(Object.create(lab.forge), { limitation: async () => limitation });
      const { prompt, passed, incomplete } = await run(campaign(), [], { forge });
      const expected = limitation === 'empty' ? ['the repository is empty', undefined] : [undefined, 'not-done'];
      assert.deepEqual([prompt, passed, incomplete?.state], [undefined, ...expected]);
    });
  }
}

function approvalSuite(lab: ForgeLab): void {
  test('proposal / its code and its hash approve a text, and no later one', async () => {
    const { run, event } = createScene(lab);
    const first = await run(event(), [propose('Do A. `/mindmesh ok 1234567`')]);
    const { code = '', textHash } = first.brief ?? assert.fail();
    const check = ({ proposal = assert.fail(), node }: typeof first) =>
      [code, textHash.slice(0, 12), '1234567'].map((typed) =>
        matchesApprovalCode(typed, proposal.textHash, getConversation(proposal.subject, node.disk)),
      );
    assert.deepEqual(check(first), [true, true, false]);
    assert.deepEqual(check(await run(event(), [propose('Do B.')], { disk: first.node.kill() })), [false, false, false]);
  });

  test('proposal / an issue in the form of 0.3.0 is kept, and approved by its hash', async () => {
    const { run, campaign, last, edit, comments, name } = createScene(lab);
    await run(campaign(), [propose('Do A.')]);
    const { title, body, number } = await last();
    const text = `Do A.\n\n---\n\nProposed by the general \`${name}\` as a brief for the developer agent, and written by a model. The general updates this issue unless you edit it. Close it to decline the proposal.`;
    const marker = body.slice(body.indexOf('<!--')).replace(/sum=\w+/, `sum=${computeSum(title, text)}`);
    await edit({ body: `${text}\n\n${marker}` });
    const { outcome, proposal, node } = await run(campaign(), []);
    const typed = /mindmesh ok (\w+)/.exec((await comments(number)).join())?.[1] ?? assert.fail();
    const conversation = getConversation(proposal?.subject ?? '', node.disk);
    assert.deepEqual([outcome, matchesApprovalCode(typed, issueTextHash(await last()), conversation)], ['kept', true]);
  });

  test('proposal / work for a person alone waits for no approval, and is checked again after a commit', async () => {
    const { run, event, campaign, last, name } = createScene(lab);
    const answer = (text: string) => ({ value: { ...ANSWER, proposal: { title: 'CI', text, manual: 'Edit CI.' } } });
    const observe = async ({ proposal, node }: Awaited<ReturnType<typeof run>>) => [
      proposal?.manual,
      getConversation(proposal?.subject ?? '', node.disk)?.status,
      (await last()).body.match(/Edit CI|mindmesh ok/g),
    ];
    const some = await run(campaign(), [answer('Do A.')]);
    assert.deepEqual(await observe(some), ['some', 'ready_for_dev', ['Edit CI', 'mindmesh ok']]);
    const all = await run(event(), [answer('')], { disk: some.node.kill() });
    for (const result of [all, await run(campaign(), [])])
      assert.deepEqual(await observe(result), ['all', 'completed', ['Edit CI']]);
    await lab.as('alice').push({ branch: 'main', files: { [name]: 'done\n' } });
    const { proposal } = await run(campaign(), [LOOK, { value: { ...ANSWER, proposal: null, obsolete: true } }]);
    assert.deepEqual([proposal?.output, proposal?.isObsolete], ['issue', true]);
  });
}

function declineSuite(lab: ForgeLab): void {
  test('proposal / what was closed is not repeated, without any records and after many others', async () => {
    const { run, campaign, event, edit, list } = createScene(lab);
    for (let i = 0; i < 12; i++) {
      assert.equal((await run(event(), [propose(`Do ${i}.`)])).outcome, 'opened');
      await edit({ state: 'closed' });
    }
    assert.equal((await run(event(), [propose('Do\n4.')])).outcome, 'declined');
    const same = await run(campaign(), [propose('Reworded.')]);
    assert.deepEqual([same.outcome, same.prompt, (await list()).length], ['declined', undefined, 12]);
    await lab.as('alice').push({ branch: 'main', files: { 'moved.txt': 'on\n' } });
    const next = await run(campaign(), [propose('Something else.')]);
    assert.deepEqual([next.outcome, next.brief?.untrusted], ['opened', 'an earlier proposal']);
  });

  test('proposal / a denied text does not return after another one', async () => {
    const { run, event } = createScene(lab);
    const { node, proposal } = await run(event(), [propose('Do A.')]);
    const { subject, textHash } = proposal ?? assert.fail();
    await node.replica.append({
      type: 'approval',
      at: 1,
      subject,
      textHash,
      verdict: 'denied',
      by: 'alice',
      via: 'cli',
    });
    assert.equal((await run(event(), [propose('Do B.')], { disk: node.kill() })).outcome, 'updated');
    assert.equal((await run(event(), [propose('Do A.')])).outcome, 'declined');
  });

  for (const [reference, isMerged, expected] of [
    ['Closes', false, 'declined'],
    ['Closes', true, 'opened'],
    ['Part of', true, 'updated'],
  ] as const) {
    test(`proposal / after its pull request with "${reference}" is ${isMerged ? 'merged' : 'closed'}, the same text is ${expected}`, async () => {
      const { run, campaign, last, edit, name } = createScene(lab);
      await run(campaign(), [propose('Do A.')]);
      await lab.as('alice').push({ branch: name, files: { [name]: 'a\n' } });
      const target = { repository: lab.repository, head: name, base: 'main' };
      const body = { title: 'A', text: `${reference} #${(await last()).number}`, draft: false };
      const created = await lab.effects['pull-request'].create(
        target,
        { hops: 1, key: sharedKey(name, 'pull') },
        body,
        SIGNAL,
      );
      const number = 'ref' in created ? Number(created.ref.id) : assert.fail();
      await edit({ state: 'closed' });
      assert.equal((await run(campaign(), [])).outcome, 'kept');
      await edit({ state: 'open' });
      await (isMerged ? lab.as('alice').merge(number) : lab.as('alice').editPull(number, { state: 'closed' }));
      if (expected === 'opened' && (await last()).state === 'open') await edit({ state: 'closed' });
      const { outcome, brief } = await run(campaign(), [propose('Do A.')]);
      assert.deepEqual([outcome, brief?.untrusted], [expected, undefined]);
    });
  }
}

function trustSuite(lab: ForgeLab): void {
  test('proposal / an external issue and a pull request lead to an untrusted brief, and to no review', async () => {
    const { run, toEvent } = createScene(lab);
    const { number } = (await openChange(lab)).at;
    for (const event of [issueEvent({}, { authorassociation: 'NONE' }), pullRequestEvent({ number })]) {
      const { brief, review, incomplete } = await run(toEvent(event), [propose(event.kind)]);
      assert.deepEqual([brief?.untrusted, review, incomplete], [`the ${event.kind} event`, undefined, undefined]);
    }
  });

  test('proposal / a merge shows its diff, unless the paths do not match', async () => {
    const { run, toEvent, sources, name } = createScene(lab);
    const { number } = (await openChange(lab, { files: { 'api/new.ts': 'added line\n' } })).at;
    const merged = () => toEvent(pullRequestEvent({ number, state: 'closed', merged: true }, { kind: 'pr_merged' }));
    const only = (path: string) => ({
      manifests: new Map([
        [name, { ...sources.manifests.get(name), tools: ['read_diff'], appliesTo: { paths: [path] } }],
      ]),
    });
    assert.equal((await run(merged(), [], only('docs/**'))).passed, 'no relevant files changed');
    assert.match((await run(merged(), [propose('Do A.')], only('api/**'))).prompt ?? '', /added line/);
  });

  test('proposal / a failed CI run shows its checks, and is untrusted', async () => {
    const { run, toEvent, name } = createScene(lab);
    const headSha = await lab.as('alice').push({ branch: name, files: { [name]: 'a\n' } });
    await lab.as('alice').status(headSha, { state: 'failure', context: 'unit-tests' });
    const data = { check: { name: 'ci', status: 'completed', conclusion: 'failure', url: '', headSha } };
    const event = meshEvent({ kind: 'check_completed', type: 'com.github.check_suite.completed', data });
    const { prompt, brief } = await run(toEvent(event), [propose('Fix it.')]);
    assert.match(prompt ?? '', /<<<CHECKS.*unit-tests/s);
    assert.equal(brief?.untrusted, 'the check_completed event');
  });
}

function failureSuite(lab: ForgeLab): void {
  test('proposal / a kill before any record leaves one issue, and keeps what was read', async () => {
    for (let record = 2, wasKilled = true; wasKilled; record++) {
      const { boot, campaign, awaitEnd, name, list, last, comments } = createScene(lab);
      const model: Model = {
        turn: async (request) =>
          new ScriptedModel(request.messages.length > 2 ? propose('Do A.') : call('list_issues')).turn(request),
      };
      const [event, first] = [campaign(), await boot({ model, death: { when: 'before', record } })];
      await offerAlert(first, event, 0, name);
      wasKilled = (await awaitEnd(first, event)) === undefined;
      const second = await boot({ model, disk: first.kill() });
      const { proposal } = (await awaitEnd(second, event)) ?? assert.fail();
      const brief = parseBrief(getConversation(proposal?.subject ?? '', second.disk));
      assert.deepEqual(
        [
          proposal?.outcome,
          (await list()).map(issueTextHash),
          brief?.untrusted,
          (await comments((await last()).number)).length,
        ],
        ['opened', [brief?.textHash], 'the results of list_issues', 0],
        `record ${record}`,
      );
    }
  });

  test('proposal / the title of an edit that lost a race is replaced', async () => {
    const { run, event, edit, last } = createScene(lab, 'issue');
    await run(event(), [propose('Do A.')]);
    const adapter = withMasking(lab.effects, maskSecrets).issue ?? assert.fail();
    let edits = 0;
    const rewrite: typeof adapter.rewrite = async (...args) => {
      await adapter.rewrite?.(...args);
      if (++edits === 1) await edit({ title: 'Of the other task' });
    };
    const { outcome } = await run(event(), [propose('Do B.')], { adapters: { issue: { ...adapter, rewrite } } });
    assert.deepEqual([outcome, (await last()).title], ['updated', 'Upgrade']);
  });

  test('proposal / two nodes at once open one issue, and lose no update', async () => {
    const { run, event, list } = createScene(lab, 'issue');
    const findItems = (text = '') => text.match(/item-\d/g) ?? [];
    for (const items of [
      ['item-1', 'item-2'],
      ['item-3', 'item-4'],
    ]) {
      const bothAsked = Promise.withResolvers<void>();
      let asked = 0;
      const extend = (item: string): Model => ({
        turn: (request) => {
          if (++asked === 2) bothAsked.resolve();
          const text = [...findItems(request.messages[1]?.text), item].join(' ');
          return new ScriptedModel(propose(text, item.toUpperCase())).after(bothAsked.promise).turn(request);
        },
      });
      await Promise.all(
        items.map((item) => run(event(), [], { model: extend(item), clock: new SettlingClock(SETTLE_MS) })),
      );
    }
    assert.deepEqual(
      (await list()).map(({ body }) => findItems(body).toSorted().join()),
      ['item-1,item-2,item-3,item-4'],
    );
  });
}

function gapSuite(lab: ForgeLab): void {
  const refuse = () => Promise.reject(new MeshError('gitea-forbidden', { request: 'POST', problem: 'archived' }));
  const archived = { issue: { class: 'converging', list: async () => [], write: refuse, remove: refuse } } as const;
  const cases: { id: string; turns?: Turn[]; options?: BootOptions; more?: string; suffix?: string; gap: RegExp }[] = [
    { id: 'nothing to do', gap: /^$/ },
    { id: 'no model', options: { model: undefined }, gap: /^no-model Configure/ },
    { id: 'no effects.issues', options: { adapters: {} }, gap: /^proposal Set effects.issues/ },
    { id: 'no forge', options: { forge: undefined }, gap: /^proposal .*no credentials/ },
    { id: 'an unreadable repository', suffix: '-missing', gap: /^proposal / },
    {
      id: 'an archived repository',
      turns: [propose('A.')],
      options: { adapters: archived },
      gap: /^proposal .*archived/,
    },
    {
      id: 'an exhausted budget',
      more: 'budget: { turns: 2 }\n',
      turns: [call('list_paths'), NOTHING],
      gap: /^unchecked .*Raise/,
    },
    { id: 'an unsure model', turns: [LOOK, { ...ANSWER, confidence: 0.2 }], gap: /^unchecked/ },
    { id: 'a long text', turns: [propose('word '.repeat(3_000))], gap: /^proposal The text has/ },
  ];
  for (const { id, turns = [LOOK, NOTHING], options, more, suffix = '', gap } of cases) {
    test(`proposal / the result for ${id}`, async () => {
      const { run, campaign, list } = createScene(lab, 'issue', more);
      const { incomplete, proposal } = await run(
        { ...campaign(), repository: lab.repository + suffix },
        turns,
        options,
      );
      assert.match(incomplete ? `${incomplete.cause} ${incomplete.problem}` : '', gap);
      assert.deepEqual([proposal, await list()], [undefined, []]);
    });
  }
}

function labelSuite(lab: ForgeLab): void {
  for (const [id, tools, summary, expected] of [
    ['a reply', 'read_issue', 'Which version?', [['bug'], 1]],
    ['silence', 'read_issue', 'NO_REPLY', [['bug'], 0]],
    ['a general that has the tool, and does not call it', 'label', 'Which version?', [[], 1]],
  ] as const) {
    test(`reply / the labels of ${id}`, async () => {
      const { run, toEvent, comments } = createScene(lab, 'comment', `labels: [bug]\ntools: [${tools}]\n`);
      const number = await lab.as('alice').openIssue({ title: 'It crashes' });
      const answer = { ...ANSWER, summary, findings: [], labels: ['bug'] };
      await run(toEvent(issueEvent({ number, labels: [] })), [{ value: answer }]);
      const { labels } = await lab.forge.issue({ repository: lab.repository, number }, SIGNAL);
      assert.deepEqual([labels, (await comments(number)).length], expected);
    });
  }
}

function silenceSuite(lab: ForgeLab): void {
  const silent = { ...ANSWER, summary: 'NO_REPLY', findings: [] };
  const denied = new MeshError('gitea-forbidden', { request: 'GET', problem: 'no access' });
  const forge = new Proxy(lab.forge, {
    get: (target, name) =>
      name === 'activity' ? () => Promise.reject(denied) : Reflect.get(target, name)?.bind(target),
  });
  const cases: [string, Turn[], RegExp][] = [
    ['a missing file', [call('read_file', { path: 'absent.txt' }), silent], /^$/],
    ['an unreadable file', [call('read_file', { path: 'blob.bin' }), call('list_paths'), silent], /not a text file/],
    ['a failed read', [call('list_issues'), call('list_paths'), silent], /^list_issues: .*no access/],
    ['a corrected call', [call('list_paths', { depth: 'all' }), LOOK, call('shell'), silent], /^$/],
    ['no call', [silent], /without reading the repository/],
    ['only invalid arguments', [call('list_paths', { depth: 'all' }), silent], /without reading the repository/],
    ['only an unknown tool', [call('shell'), silent], /without reading the repository/],
    ['low confidence', [LOOK, { ...silent, confidence: 0.2 }], /confidence is only 0\.2/],
    ['low confidence, in words', [LOOK, { ...silent, summary: 'Nothing.', confidence: 0.2 }], /confidence is only/],
  ];
  for (const output of ['chat', 'issue']) {
    for (const [id, turns, gap] of cases) {
      test(`proposal / a campaign with output ${output} that is silent after ${id}`, async () => {
        const { run, campaign } = createScene(lab, output, '', 'manual');
        assert.match((await run(campaign(), turns, { forge })).incomplete?.problem ?? '', gap);
      });
    }
  }

  test('proposal / a small real model that proposes without reading opens no issue, and fails with that reason', async (t) => {
    const server = await startModelServer(replaySmallModel('automation'), () => assert.fail());
    t.after(() => server.close());
    const { run, campaign, list } = createScene(lab, 'pull-request', '', 'manual');
    const { incomplete } = await run(campaign(), [], {
      model: modelAt(server, { name: 'SmolLM3-3B' }, manualRuntime()),
    });
    assert.deepEqual(
      [incomplete?.state, incomplete?.cause, await list(), server.requests.length],
      ['not-done', 'answer', [], 2],
    );
  });

  test('proposal / a brief that was written after a failed read is partial until a complete task repeats it', async () => {
    const { run, campaign, last } = createScene(lab, 'pull-request', '', 'manual');
    const observe = async (...turns: Turn[]) => {
      const { outcome, incomplete, proposal, brief } = await run(campaign(), turns, { forge });
      assert.equal(brief?.isPartial, proposal?.isPartial);
      return [outcome, incomplete?.cause, proposal?.isPartial, (await last()).body.includes('may be incomplete')];
    };
    assert.deepEqual(await observe(call('list_pulls'), propose('A.')), ['opened', 'unchecked', true, true]);
    assert.deepEqual(await observe(call('list_pulls'), propose('A.')), ['kept', 'unchecked', true, true]);
    assert.deepEqual(await observe(LOOK, NOTHING), ['kept', undefined, true, true]);
    assert.deepEqual(await observe(propose('A.')), ['updated', undefined, undefined, false]);
  });

  for (const [tools, args, cause] of [
    ['list_issues', {}, 'unchecked'],
    ['read_file', { path: 'blob.bin' }, undefined],
  ] as const) {
    test(`proposal / a general that replies with ${tools}, and is silent after a failed read`, async () => {
      const { run, event } = createScene(lab, 'comment', `tools: [${tools}]\n`);
      const { incomplete } = await run(event(), [call(tools, args), silent], { forge });
      assert.equal(incomplete?.cause, cause);
    });

    test(`proposal / a general that reviews with ${tools}, and finds nothing after a failed read`, async () => {
      const { run, toEvent } = createScene(lab, 'review', `tools: [read_diff, ${tools}]\n`, 'pull_request');
      const event = toEvent(pullRequestEvent({ number: (await openChange(lab)).at.number }));
      const { incomplete, read } = await run(event, [call(tools, args), silent], { forge });
      assert.deepEqual([incomplete?.cause, read], [cause, 'model']);
    });
  }
}
