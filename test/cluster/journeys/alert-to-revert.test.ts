// Whoever is on call follows docs/tutorials/alert-to-revert.md, with a node that has only the reader's role.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { parse, parseDocument, stringify } from 'yaml';
import { DAY_MS } from '../../../protocols/time.ts';
import { BUSYBOX_IMAGE } from '../../../scripts/rigs/cluster/base-images.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { type Alertmanager, startAlertmanager } from '../../host/alertmanager-server.ts';
import { missingLines } from '../../host/readme-text.ts';
import { blocksOf, fillIn, openTutorial, readPage } from '../../journeys/manual.ts';
import { type Running, Terminal } from '../../journeys/terminal.ts';
import { readPrompts } from '../../support/alerting/detective.ts';
import { readAlertmanagerLines } from '../../support/init-rig.ts';
import { startSlackLab } from '../../support/slack-lab.ts';
import { type Change, startForge } from '../clusters/forge.ts';
import { writeReaderConfig } from '../incidents/reader-access.ts';
import { Namespace } from '../namespace.ts';
import { startValueTracer } from './value-tracer.ts';

const SHIFTED_DATE = join(import.meta.dirname, '../../year/shifted-date.ts');
const API = '/repos/acme/shop';

const { take, assertAllTaken } = openTutorial('alert-to-revert');
const terminal = await Terminal.open({ after });
const [forge, slack, model] = await Promise.all([startForge(), startSlackLab(), startValueTracer()]);
after(() => Promise.all([forge.stop(), slack.stop(), model.close()]));
Object.assign(terminal.env, { KUBECONFIG: process.env.KUBECONFIG, OPENAI_API_KEY: 'key-of-the-scripted-model' });

describe('cluster / journeys / from an alert to its revert', { timeout: 600_000 }, () => {
  const manifest = fillIn(take('kind: Deployment'), { 'busybox:1.37': BUSYBOX_IMAGE });
  const functions = [take('deploy()')];
  let alertmanager: Alertmanager | undefined;
  let node: Running | undefined;
  let thread = '';
  after(() => alertmanager?.stop());

  const type = (commands: string) => terminal.type([...functions, commands].join('\n'));
  const mention = (text: string) => slack.say(`<@${slack.botUserId}> ${text}`, { thread });
  const listReplies = () => slack.messages().filter(({ threadTs }) => threadTs === thread);
  const awaitReply = (title: RegExp) =>
    terminal
      .until(`a reply like ${title}`, () => listReplies().find((each) => title.test(each.title)))
      .catch((cause: unknown) => assert.fail(`${cause}\n${JSON.stringify(slack.messages(), null, 2)}`));

  test('the service runs, and init sets up a node', async () => {
    await forge.create('shop', { 'orders.yaml': `${manifest}\n` });
    const url = `${forge.url}/acme/shop`;
    await type(`git clone ${url.replace('//', `//owner:${forge.owner.token}@`)}\n${take('create namespace')}`);

    terminal.write('forge-token', forge.keys['gitea-token']);
    terminal.write('bot-token', slack.token);
    terminal.write('app-token', slack.appToken);
    const init = fillIn(take('--alerts'), { 'https://git.example.org/acme/shop': url });
    const printed = await type(`${init} --token-file forge-token --model-url ${model.url} --model tracer`);
    assert.doesNotMatch(printed, /only reviews/);
    configure(stringify({ slack: { baseUrl: slack.baseUrl }, github: { baseUrl: `${forge.url}/no-github` } }));
    const asker = { U0123ABCDEF: slack.people.ada };
    await type(`${fillIn(take('--chat'), asker)} --chat-token-file bot-token --chat-app-token-file app-token`);
    configure(fillIn(take('commands:'), asker));

    await writeReaderConfig(new Namespace('shop'), join(terminal.dir, 'reader.json'), { kind: 'ClusterRole' });
    node = await terminal.run(`KUBECONFIG=reader.json ${take('mindmesh run')}`);
    const config = { ...parse(take('group_wait')), receivers: readAlertmanagerLines(printed).receivers };
    alertmanager = await startAlertmanager(join(terminal.dir, 'alertmanager'), config);
    functions.push(fillIn(take('alert()'), { '127.0.0.1:9093': alertmanager.address }));
    await terminal.until('the connection to Slack', () => slack.socket.connections > 0);
  });

  test('a merged pull request breaks the service, and the diagnosis names it', async () => {
    const changes: Change[] = [
      { author: 'alice', title: 'Describe the shop', files: { 'README.md': '# Shop\n' } },
      {
        author: 'bob',
        title: 'Start faster',
        files: { 'orders.yaml': `${fillIn(manifest, { '1s }': '500ms }' })}\n` },
      },
    ];
    for (const change of changes) await forge.merge('shop', await forge.propose('shop', change));
    await type(take('deploy'));
    // The status does not tell: the old Pod also shows `Error` when it is killed, before the new one has a log.
    await terminal.until('a restart', async () => / [1-9] \(\w+ ago\)/.test(await type('kubectl get pods -n shop')));
    await type(take('--end=2099'));
    ({ ts: thread } = await terminal.until('the alert', () => slack.messages().find(isFiring)));
    const { text } = await awaitReply(/^triage-general/);
    assert.match(text, /Suspect: .*#2 “Start faster” by bob/);
    assert.match(text, /with a command: revert\b/);
  });

  test('a follow-up lists what else that deployment contained', async () => {
    await mention('what else was in that deployment?');
    assert.match((await awaitReply(/^Answer from/)).text, /Besides #2, it contained #1 .*Describe the shop/);
  });

  test('revert opens a pull request, a person merges it, and the thread learns that', async () => {
    await mention('revert');
    const { links } = await awaitReply(/^Revert: /);
    const pull = await forge.owner.request<{ html_url: string; state: string }>(`GET ${API}/pulls/3`);
    assert.deepEqual([links.includes(pull.html_url), pull.state], [true, 'open']);
    await forge.merge('shop', 3);
    await awaitReply(/^Revert merged/);
  });

  test('the service recovers, and the thread says how long it took and what was merged', async () => {
    await type(take('--end="$(date'));
    const { text } = await awaitReply(/^Resolved/);
    assert.match(text, /^Fired for (less than a minute|\d+ min), .*Merged the revert \S+#3/s);
    assert.equal(await type('cat shop/README.md shop/orders.yaml'), `# Shop\n${manifest}\n`);
  });

  test('the tutorial and the README show this thread', () => {
    const replies = listReplies().map(({ title, text }) => `${title}\n${text}`);
    const shown = replies
      .join('\n')
      .replaceAll(new RegExp(`${NODE_ADDRESS}(:\\d+)?`, 'g'), 'git.example.org')
      .replace(/Fired for \d+ min/, 'Fired for less than a minute');
    const example = blocksOf(readPage('README.md'), 'text').find((each) => each.includes('@mindmesh revert'));
    for (const text of [blocksOf(readPage('docs/tutorials/alert-to-revert.md'), 'text').join(''), example])
      assert.deepEqual(missingLines((text ?? assert.fail()).replace(/^> .*/gm, ''), shown), [], shown);
  });

  test('nine days later, the first request has that ending', async () => {
    // No command shows this record, which follows the thread's reply by a moment.
    await terminal.until('the ending to be stored', () =>
      type(`grep -r --quiet '"endings":' .mindmesh`).then(() => true),
    );
    await node?.kill('SIGKILL');
    const shiftMs = 9 * DAY_MS;
    await terminal.run(
      `SHIFT_MS=${shiftMs} NODE_OPTIONS='--import ${SHIFTED_DATE}' KUBECONFIG=reader.json mindmesh run`,
    );
    const known = model.requests.length;
    await type(`alert --start=${new Date(Date.now() + shiftMs).toISOString()} --end=2099-01-01T00:00:00Z`);
    const first = await terminal.until('the first request', () =>
      model.requests.slice(known).find(({ body }) => readPrompts(body).includes('OrdersDown')),
    );
    assert.match(
      readPrompts(first.body),
      /unverified.*Fired for .*WARM_UP is 500ms.*#2\b.*Merged the revert \S+#3.*\nHISTORY /s,
    );
    assert.doesNotMatch(readPrompts(first.body), /only what is new/);
  });

  test('the cluster is cleaned up, and no command of the tutorial is left', async () => {
    assert.match(await type(take('delete namespace')), /deleted/);
    assertAllTaken();
  });
});

function isFiring({ title }: { readonly title: string }): boolean {
  return title.startsWith('Firing: OrdersDown');
}

/** Sets keys in the sections of the file that `init` wrote. */
function configure(sections: string): void {
  const file = parseDocument(readFileSync(join(terminal.dir, 'mindmesh.yaml'), 'utf8'));
  for (const [section, keys] of Object.entries<object>(parse(sections)))
    for (const [key, value] of Object.entries(keys)) file.setIn([section, key], value);
  terminal.write('mindmesh.yaml', String(file));
}
