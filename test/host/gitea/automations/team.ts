import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { fillIn, readExamples } from '../../../journeys/manual.ts';
import { connect, startModel } from '../../../journeys/services.ts';
import { Terminal } from '../../../journeys/terminal.ts';
import { BOT_SCOPES, startGitea } from '../../../support/gitea/server.ts';
import type { Mind } from '../../../support/model-servers/model-server.ts';
import { needTool } from '../../need.ts';

export const GUIDE = 'docs/automations.md';
export const WAIT_MS = 300_000;
/** For tests that wait for builds. */
export const SLOW = { timeout: 2 * WAIT_MS };
const BOT = 'mindmesh';

/** An issue, a pull request or a comment. */
export interface Item {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly state?: string;
  readonly html_url: string;
  readonly draft?: boolean;
  readonly base?: { readonly ref: string };
  readonly head?: { readonly ref: string };
  readonly user: { readonly login: string };
}

/** Creates these repositories at a real Gitea, and sets up a node for them as the guide says. The node is not started. */
export async function openTeam(repositories: Record<string, Record<string, string>>, mind: Mind) {
  for (const tool of ['git', 'bwrap'] as const) needTool(tool);
  const home = await Terminal.open({ after });
  const gitea = await startGitea();
  after(() => gitea.stop());
  const [alice, bot] = [await gitea.addAccount('alice'), await gitea.addAccount(BOT, BOT_SCOPES)];
  await alice.request('POST /orgs', { username: 'acme' });
  for (const [name, texts] of Object.entries(repositories)) {
    await alice.request('POST /orgs/acme/repos', { name });
    const files = Object.entries(texts).map(([path, text]) => ({ operation: 'create', path, content: btoa(text) }));
    await alice.request(`POST /repos/acme/${name}/contents`, { files, new_branch: 'main', message: 'Import the code' });
    await alice.request(`PUT /repos/acme/${name}/collaborators/${BOT}`, { permission: 'admin' });
  }
  /** No mistake of a node may lead to the real GitHub or registry. */
  const prepare = async (terminal: Terminal, name: string, own: Mind) => {
    terminal.env.npm_config_registry = `${gitea.url}/no-registry`;
    terminal.write('gitea-token', bot.token);
    terminal.write(
      'mindmesh.yaml',
      `node: { name: ${name}, org: acme }\ngithub: { baseUrl: "${gitea.url}/no-github" }\n`,
    );
    return startModel({ after }, terminal, own);
  };
  const prompts = await prepare(home, 'home', mind);
  const urls = Object.keys(repositories).map((name) => `${gitea.url}/acme/${name}`);
  const init = fillIn(readExamples(GUIDE, '## Set it up').commands[0], { 'acme/shop acme/till': urls.join(' ') });
  const webhook = `--webhook-url http://127.0.0.1:${home.ports.aggregator}`;
  await home.type(`${init} --forge gitea --token-file gitea-token ${webhook} --no-wait`);
  return {
    home,
    gitea,
    alice,
    prompts,
    prepare,
    /** Returns what the mesh wrote at a path below the organisation, like `shop/pulls`. */
    listOwn: async (path: string) =>
      (await alice.request<Item[]>(`GET /repos/acme/${path}`)).filter(({ user }) => user.login === BOT),
    /** Returns the table of a campaign when no repository has work left. */
    awaitCampaign: (id: string) => {
      const load = async () => {
        const table = (await connect(home).explain(id)).campaign;
        return table?.rows.some(({ state }) => ['queued', 'running', 'building'].includes(state)) ? undefined : table;
      };
      return home.until('the campaign to rest', load, WAIT_MS);
    },
    awaitEvents: () =>
      home.until(
        'all events to end',
        async () =>
          (await connect(home).events({ limit: 500 })).every(({ state }) => ['done', 'started'].includes(state)),
        WAIT_MS,
      ),
  };
}

export function configure({ dir }: Terminal, section: string): void {
  appendFileSync(join(dir, 'mindmesh.yaml'), `${section}\n`);
}
