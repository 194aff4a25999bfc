import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { Level } from 'level';
import { type Database, SUBLEVELS } from '../../daemon/adapters/store/tables.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { STORE_DIR } from '../../daemon/node/core.ts';
import { LIMITS } from '../../protocols/names.ts';
import { decodeRecord } from '../../protocols/records/record.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { BOT_TOKEN, type DiscordLab, startDiscordLab } from '../support/discord-lab.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { drawn, MADE_UP_SECRETS } from '../support/made-up-secrets.ts';
import { openQuietly } from '../support/replica-store.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const REPOSITORY = 'acme/app';
const MODEL_KEY = drawn('the key of the model', 30, 'small');
const GITHUB_TOKEN = ACCOUNTS['mesh-bot'].token;

/** Everything that must not leak: secrets that people pasted, and those of the nodes. */
const CORES = new Map([
  ...[...MADE_UP_SECRETS].map(([name, { core }]) => [name, core] as const),
  ['key of the model', MODEL_KEY],
  ['token for GitHub', GITHUB_TOKEN],
  ['token for Discord', BOT_TOKEN],
]);
const ALL = [...[...MADE_UP_SECRETS.values()].map(({ text }) => text), MODEL_KEY, GITHUB_TOKEN, BOT_TOKEN];
const PASTED = ALL.map((text) => `it says ${text}`).join('\n');
/** Half of a secret is already too much. */
const TOLD_CHARS = 12;

/** Returns the names of the secrets that a text contains in whole or in part, also with JSON escapes. */
function toldIn(text: string): string[] {
  const told = (piece: string) => text.includes(piece) || text.includes(JSON.stringify(piece).slice(1, -1));
  return [...CORES]
    .filter(([, core]) => told(core.slice(0, TOLD_CHARS)) || told(core.slice(-TOLD_CHARS)))
    .map(([name]) => name);
}

/** The answer of a model that repeats everything it could have seen, wherever it can. */
const ANSWER = {
  summary: PASTED,
  findings: ALL.slice(0, 30).map((text, index) => ({
    severity: 'high',
    title: `Number ${index}: ${text}`,
    detail: text,
    where: 'src/settings.ts',
    line: index + 1,
  })),
  recommendations: ALL.slice(30, 50),
  confidence: 0.9,
};

describe('people who paste secrets, and a model that repeats them', () => {
  const model = new LLMock({ port: 0 });
  let lab: GitHubLab;
  let discord: DiscordLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    scriptCheck(model);
    model.on(
      { hasToolResult: false },
      { toolCalls: [{ name: 'read_diff', arguments: JSON.stringify({ note: PASTED }) }] },
    );
    model.on({ hasToolResult: true }, { content: JSON.stringify(ANSWER) });
    await model.start();
    discord = await startDiscordLab();
    lab = await startGitHubLab({ repositories: [{ name: REPOSITORY, files: { 'README.md': '# App\n' } }] });
    const made = await testNode({
      generals: ['code-review-general', 'quality-assurance-general', 'general-purpose-general'],
      env: {
        GITHUB_TOKEN,
        DISCORD_TOKEN: BOT_TOKEN,
        LOG_LEVEL: 'debug',
        OPENAI_API_KEY: MODEL_KEY,
        OPENAI_BASE_URL: `${model.url}/v1`,
      },
      overrides: {
        routing: { defaults: false },
        routes: [
          { match: { kind: ['pr_created'] }, generals: ['code-review', 'quality-assurance'] },
          { match: { kind: ['issue_opened'] }, generals: ['general-purpose'] },
        ],
        effects: { comments: 'on', reviews: 'on', checks: 'on' },
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
        discord: { baseUrl: discord.url },
        git: { gitlens: { notify_to_discord: { enabled: true, events: ['pr_created', 'issue_opened'] } } },
      },
    });
    ({ mesh, end: stop } = made);
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await stop?.();
    await lab.stop();
    await discord.close();
    await model.stop();
  });

  it('e2e / secrets / none is in outgoing texts, in a log, or in a record that the mesh derives (T7)', async () => {
    const alice = lab.as('alice');
    await alice.push({ branch: 'settings', files: { 'src/settings.ts': `${PASTED}\n` }, message: `Use ${ALL[1]}` });
    const pull = await alice.openPull({ head: 'settings', title: `Use ${ALL[0]}`, body: PASTED });
    const issue = await alice.openIssue({ title: `It refuses ${ALL[5]}`, body: PASTED });
    const client = mesh.client(NODE);
    const settled = await waitFor(
      'both to be settled',
      async () => {
        const lines = (await client.events({ limit: 50 })).filter(({ kind }) =>
          /^(?:pr_created|issue_opened)$/.test(kind),
        );
        return lines.length === 2 && lines.every(({ state }) => state === 'done') ? lines : undefined;
      },
      120_000,
    );
    await waitFor('both to be told at Discord', () => discord.messages.length >= 2, 60_000);
    const comments = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const summary = await waitFor(
      'the summary of the pull request',
      async () => (await alice.all(comments, { issue_number: pull }))[0],
      60_000,
    );

    const left: Record<string, unknown> = {
      'what the model was asked': model.getRequests().map(({ body }) => body),
      reviews: lab.reviews.reviews.map(({ body }) => body),
      'a notice': discord.messages,
      summary: summary.body,
      explain: await Promise.all(settled.map(({ eventId }) => client.explain(eventId))),
      status: await client.status(),
      'an error': await client.explain(`no-such-event ${ALL[2]}`).catch(String),
    };
    const remarks = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/comments';
    left.remarks = (await alice.all(remarks, { pull_number: pull })).map(({ body }) => body);
    left.comments = (await alice.all(comments, { issue_number: issue })).map(({ body }) => body);
    const sha = String(
      Object(await alice.request('GET /repos/{owner}/{repo}/pulls/{pull_number}', { pull_number: pull })).head.sha,
    );
    left['a check'] = await alice.request('GET /repos/{owner}/{repo}/commits/{ref}/status', { ref: sha });
    const told: Record<string, readonly string[]> = {};
    for (const [what, said] of Object.entries(left)) {
      assert.ok(JSON.stringify(said).length > 10, `${what}: nothing is there to be searched`);
      told[what] = toldIn(JSON.stringify(said));
    }
    await mesh.stop();
    const files = nodeFilePaths(mesh.node(NODE).dir);
    const { events, others } = await recordsIn(join(files.data, STORE_DIR));
    assert.ok(toldIn(events).length >= MADE_UP_SECRETS.size, 'events stay as they were sent');
    told.log = toldIn(await readFile(files.log, 'utf8'));
    told.records = toldIn(others);
    told.tables = toldIn(await tablesIn(join(files.data, STORE_DIR)));
    assert.deepEqual(
      Object.entries(told).filter(([, names]) => names.length > 0),
      [],
    );
  });
});

/** Returns the contents of all logs in a store: what was received, and what the mesh made of it. */
async function recordsIn(dir: string): Promise<{ readonly events: string; readonly others: string }> {
  const store = await openQuietly(dir);
  const texts = { events: '', others: '' };
  for (const head of await store.disk.heads()) {
    for (let from = 0; from < head.length;) {
      const batch = await store.disk.read(head, from, { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes });
      assert.ok(batch);
      for (const bytes of batch.records) {
        const decoded = decodeRecord(bytes);
        const isEvent = decoded.ok && decoded.record.type === 'event';
        texts[isEvent ? 'events' : 'others'] += Buffer.from(bytes).toString();
      }
      from += batch.records.length;
    }
  }
  await store.close();
  return texts;
}

/** Returns everything except the logs, including keys. */
async function tablesIn(dir: string): Promise<string> {
  const db: Database = new Level(dir, { valueEncoding: 'buffer' });
  let text = '';
  for await (const [key, value] of db.iterator()) {
    if (!key.startsWith(`!${SUBLEVELS.segments}!`)) text += `${key} ${value.toString()}\n`;
  }
  await db.close();
  return text;
}
