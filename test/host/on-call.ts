import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { connect, startModel } from '../journeys/services.ts';
import { type Running, Terminal } from '../journeys/terminal.ts';
import { isInChannel, type Labels, type Post, Transcript, workloadName } from '../support/alerting/transcript.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { startAlertmanager } from './alertmanager-server.ts';

const SECRET = 'the-secret-of-alertmanager';
const SHIFTED_DATE = join(import.meta.dirname, '../year/shifted-date.ts');
/** A reply may wait a minute for further alerts. */
const WAIT_MS = 80_000;
/** Grouped as in kube-prometheus, with seconds for its minutes and hours. */
const ROUTE = { group_by: ['namespace'], group_wait: '1s', group_interval: '1s', repeat_interval: '2s' };

interface Scope {
  after(end: () => Promise<void>): void;
}

let workloads = 0;

/** Returns an alert of a new workload. */
export function alertOf(alertname: string, namespace: string, severity = 'critical'): Labels {
  return { alertname, namespace, severity, cluster: 'eu', service: workloadName(++workloads) };
}

export type OnCall = Awaited<ReturnType<typeof startOnCall>>;

/** Starts a real Alertmanager, Slack and a scripted model around a node with default settings, which `boot` starts. */
export async function startOnCall(t: Scope) {
  let shiftMs = 0;
  let node: Running | undefined;
  const transcript = new Transcript(() => Date.now() + shiftMs);
  const terminal = await Terminal.open(t);
  const slack = await startSlackLab();
  t.after(() => slack.stop());
  slack.onMessage = slack.onEdit = ({ ts, threadTs, ...rest }) => transcript.see({ ...rest, id: ts, thread: threadTs });
  await startModel(t, terminal, ({ text }) => transcript.answer(text));
  Object.assign(terminal.env, { SECRET, SLACK: slack.token });
  const config = {
    node: { cluster: 'eu' },
    ingest: { alertmanager: { secrets: [{ env: 'SECRET' }] } },
    slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
    notices: { channels: [{ slack: '#ops' }] },
  };
  terminal.write('mindmesh.yaml', JSON.stringify(config));
  const url = await startRecorder(t, `http://127.0.0.1:${terminal.ports.aggregator}/webhook/alertmanager`, transcript);
  const alertmanager = await startAlertmanager(join(terminal.dir, 'alertmanager'), {
    global: { resolve_timeout: '1h' },
    route: { receiver: 'mesh', ...ROUTE },
    receivers: [{ name: 'mesh', webhook_configs: [{ url, http_config: { authorization: { credentials: SECRET } } }] }],
  });
  t.after(() => alertmanager.stop());

  const until = <T>(what: string, probe: () => T | Promise<T>) =>
    terminal.until(what, probe, WAIT_MS).catch((cause: unknown) => {
      throw new Error(`waited in vain for ${what}\n${transcript.format()}`, { cause });
    });
  const starts = new Map<Labels, Date>();
  const fire = async (labels: Labels) => {
    starts.set(labels, new Date(transcript.now()));
    await alertmanager.alert(labels, { startsAt: starts.get(labels) });
  };
  const awaitReply = ({ id, thread = id }: Post, title: RegExp) =>
    until(`a reply ${title}`, () => transcript.posts.find((each) => each.thread === thread && title.test(each.title)));
  return {
    transcript,
    until,
    fire,
    awaitReply,
    silence: alertmanager.silence,
    end: (labels: Labels) =>
      alertmanager.alert(labels, { startsAt: starts.get(labels), endsAt: new Date(transcript.now()) }),
    /** Kills the node, and starts it at another time. That is in the past, because Alertmanager keeps the real time. */
    async boot(hoursAgo: number, build?: Launcher) {
      const { args } = build ?? (await releasedDaemon());
      await node?.kill('SIGKILL');
      shiftMs = -hoursAgo * HOUR_MS;
      node = await terminal.run(`SHIFT_MS=${shiftMs} exec node --import '${SHIFTED_DATE}' '${args[0]}' run`);
    },
    /** Fires an alert, and returns the new message that names it in the channel. */
    async announce(labels: Labels) {
      const known = transcript.posts.length;
      await fire(labels);
      const isAbout = (post: Post) =>
        isInChannel(post) && post.title.includes(labels.alertname) && post.text.includes(labels.service);
      return until(`${labels.alertname} in the channel`, () => transcript.posts.slice(known).find(isAbout));
    },
    awaitDiagnosis: ({ title, versions }: Post) =>
      until(`the diagnosis of ${title}`, () => /diagnosis: /i.test(versions.at(-1)?.text ?? '')),
    /** Waits until the node has got each alert three more times, and has no work left. */
    async awaitReminders(...alerts: readonly Labels[]) {
      const known = transcript.webhooks.length;
      const count = ({ service }: Labels) =>
        transcript.webhooks.slice(known).filter(({ body }) => JSON.stringify(body).includes(service)).length;
      await until('reminders', () => alerts.every((each) => count(each) >= 3));
      await until('all events to end', async () =>
        (await connect(terminal).events()).every(({ state }) => state === 'done'),
      );
    },
  };
}

/** Forwards webhooks, and records those that the node accepts. Returns its URL. */
async function startRecorder(t: Scope, target: string, transcript: Transcript): Promise<string> {
  const server = createServer(async (request, response) => {
    const at = transcript.now();
    const headers = { authorization: request.headers.authorization ?? '', 'content-type': 'application/json' };
    const body = await readText(request).catch(() => '');
    const answer = await fetch(target, { method: 'POST', headers, body }).catch(() => undefined);
    if (answer?.ok) transcript.webhooks.push({ at, body: JSON.parse(body) });
    response.writeHead(answer?.status ?? 502).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(async () => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
