import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { testMesh } from '../e2e/mesh.ts';
import { notification } from './alerts.ts';
import { startGiteaLab } from './gitea/lab.ts';
import { Refusal, startModelServer } from './model-servers/model-server.ts';
import { openAi } from './model-servers/openai.ts';
import { startSlackLab } from './slack-lab.ts';
import { WAIT_MS } from './slack-mesh.ts';
import { waitFor } from './wait-for.ts';

interface IncidentMeshOptions {
  readonly aggregators?: readonly string[];
  readonly investigationsPerHour?: number;
  /** The `effects` of the only node with generals and a forge credential. */
  readonly effects?: Readonly<Record<string, string>>;
}

export type IncidentMesh = Awaited<ReturnType<typeof startIncidentMesh>>;

const ANSWER = { findings: [], recommendations: [], labels: [], confidence: 0.9 };

/**
 * Starts Gitea with a private repository, Slack, and real nodes. Only `eu` investigates, and only `home` can write to
 * Gitea. Ada and Bob may use all commands in `#ops`, and the default ones in `#prs`.
 */
export async function startIncidentMesh(
  t: { after(end: () => Promise<void>): void },
  options: IncidentMeshOptions = {},
) {
  const {
    aggregators = ['one'],
    investigationsPerHour = 100,
    effects = { pullRequests: 'on', issues: 'on' },
  } = options;
  const stops = new AsyncDisposableStack();
  t.after(() => stops.disposeAsync());
  const gitea = stops.adopt(await startGiteaLab({ hasDefaultPageSizes: true }), (lab) => lab.stop());
  const slackOptions = { postIntervalMs: 0, retryDelaysMs: [0, 1_000, 5_000] };
  const slack = stops.adopt(await startSlackLab(slackOptions), (lab) => lab.stop());
  const { repository } = gitea;
  const alice = gitea.as('alice');
  await alice.request('PATCH /repos/acme/app', { private: true });

  const model = { isDown: false, calls: 0, reply: 'No.', blamed: { from: '', to: '', pullRequest: 0, path: '' } };
  const server = await startModelServer(openAi, ({ tools, text, isToldResults }) => {
    model.calls += 1;
    if (model.isDown) throw new Refusal(503, { error: { message: 'overloaded' } });
    const { from, to, pullRequest, path } = model.blamed;
    const [, question] = /\\?"question\\?": \\?"(.*?)\\?"/.exec(text) ?? [];
    if (question !== undefined)
      return {
        value: { ...ANSWER, summary: question === 'Which commits run?' ? `${to} has replaced ${from}.` : model.reply },
      };
    const calls = Object.entries({
      code_changes: { repository, from, to },
      code_diff: { repository, from, to },
      ask_general: { general: 'security', cluster: 'home', question: 'Which commits run?' },
    }).map(([name, args]) => ({ name, arguments: JSON.stringify(args) }));
    if (!isToldResults && tools.includes('code_diff')) return { calls };
    const change = { cause: 'code', reason: 'The trace has this file.', repository, pullRequest, path };
    return { value: { ...ANSWER, summary: 'A new file throws.', change } };
  });
  stops.defer(() => server.close());

  const forge = { gitea: { url: gitea.url, token: { env: 'FORGE_TOKEN' } } };
  const askers = [slack.people.ada, slack.people.bob];
  const chat = {
    ...forge,
    ingest: { gitea: { secrets: [{ env: 'HOOK_SECRET' }] } },
    slack: { baseUrl: slack.baseUrl, token: { env: 'BOT_TOKEN' }, appToken: { env: 'APP_TOKEN' } },
    notices: {
      channels: [
        { slack: '#ops', askers, commands: ['revert', 'issue', 'investigate'] },
        { slack: '#prs', askers },
      ],
    },
  };
  const home = {
    ...forge,
    effects: { ...effects, merges: 'on' },
    alerts: { repositories: [repository], issues: { fallback: repository } },
  };
  const node = (name: string, role: DevNode['role'], generals: string[], overrides?: DevNode['overrides']): DevNode => {
    const cluster = name === 'eu' ? name : 'home';
    return { name, role, cluster, region: 'test', generals, preferredPort: 0, overrides };
  };
  const { mesh, end } = await testMesh({
    nodes: [
      ...aggregators.map((name) => node(name, 'aggregator', [], chat)),
      node('orchestrator', 'orchestrator', [], { alerts: { investigationsPerHour } }),
      node('home', 'general', ['security-general', 'deployment-general'], home),
      node('eu', 'general', ['triage-general', 'security-general']),
    ],
    env: {
      OPENAI_API_KEY: 'key',
      OPENAI_BASE_URL: server.url,
      GITHUB_TOKEN: '',
      FORGE_TOKEN: gitea.accounts.bot.token,
      HOOK_SECRET: 'the-secret-of-the-webhook',
      BOT_TOKEN: slack.token,
      APP_TOKEN: slack.appToken,
    },
    overrides: {
      model: { name: 'gpt-5.6-luna' },
      github: { baseUrl: `${gitea.url}/no-github` },
      approvals: { autoMerge: [repository] },
      routing: { defaults: false },
      routes: [
        { match: { kind: 'needs_attention' }, generals: ['triage-general'] },
        { match: { kind: ['pr_created', 'pr_merged', 'pr_closed'] }, generals: [] },
      ],
    },
  });
  stops.defer(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const until = <T>(what: string, probe: () => T | Promise<T>) => waitFor(what, probe, WAIT_MS);
  await until('the connections', () => slack.socket.connections === aggregators.length);
  const receiver = aggregators.at(-1) ?? '';
  const config = {
    url: `${mesh.url(receiver)}/webhook/gitea`,
    content_type: 'json',
    secret: 'the-secret-of-the-webhook',
  };
  await alice.request('POST /repos/acme/app/hooks', {
    type: 'gitea',
    active: true,
    events: ['pull_request_only'],
    config,
  });

  const listReplies = (thread: string, title = /./) =>
    slack.messages().filter((each) => each.threadTs === thread && title.test(each.title));
  const awaitReplies = (thread: string, title: RegExp, count = 1) =>
    until(`${count} replies like ${title}`, () => {
      const replies = listReplies(thread, title);
      return replies.length >= count ? replies : undefined;
    });
  return {
    mesh,
    slack,
    gitea,
    model,
    until,
    listReplies,
    awaitReplies,
    mention: (text: string, how?: Parameters<typeof slack.say>[1]) => slack.say(`<@${slack.botUserId}> ${text}`, how),
    /**
     * Merges a pull request with two commits, fires an alert, and waits for its diagnosis in both channels.
     * @param blamedPath the file that the model blames
     */
    async startIncident(name: string, blamedPath = `${name}.ts`) {
      const from = (await (await gitea.bare()).commitOf('main')) ?? '';
      await alice.push({ branch: name, files: { [`${name}.ts`]: 'throw new Error();\n' } });
      await alice.push({ branch: name, files: { [`${name}.md`]: 'It throws.\n' } });
      const pullRequest = await alice.openPull({ head: name, title: `Add ${name}` });
      model.blamed = { from, to: await alice.merge(pullRequest), pullRequest, path: blamedPath };
      const labels = { alertname: `Fails_${name}`, namespace: name, service: name, severity: 'critical' };
      const group = { commonLabels: labels, groupLabels: labels, groupKey: name };
      const response = await fetch(`${mesh.url(receiver)}/webhook/alertmanager`, {
        method: 'POST',
        headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
        body: JSON.stringify(notification([{ labels, startsAt: new Date().toISOString() }], group)),
      });
      if (response.status !== 202) throw new Error(await response.text());
      const [ops, prs] = await Array.fromAsync([true, false], async (isOps) => {
        const { ts: thread, channel } = await until('the alert', () =>
          slack
            .messages()
            .find((each) => (each.channel === slack.channelId) === isOps && each.title === `Firing: Fails_${name}`),
        );
        const [diagnosis] = await awaitReplies(thread, /^triage-general/);
        if (!diagnosis?.text.includes('A new file throws.')) throw new Error(diagnosis?.text);
        return { thread, channel, diagnosis: diagnosis.text };
      });
      if (ops === undefined || prs === undefined) throw new Error('a channel is missing');
      return { ops, prs, pullRequest, eventId: /alertmanager:[\w-]+/.exec(ops.diagnosis)?.[0] ?? '' };
    },
  };
}
