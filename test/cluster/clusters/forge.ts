import { parse } from 'yaml';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { fillIn, readExamples } from '../../journeys/manual.ts';
import { BOT_SCOPES, type GiteaAccount, startGitea } from '../../support/gitea/server.ts';
import { waitFor } from '../../support/wait-for.ts';
import { WAIT_MS } from './incident.ts';

const WEBHOOK_SECRET = 'what Gitea signs with';
const LISTED = 'billing';

/** Path → text. */
export type Files = Readonly<Record<string, string>>;
export type Forge = Awaited<ReturnType<typeof startForge>>;

export interface Change {
  readonly author: string;
  readonly title: string;
  /** Only files that exist. */
  readonly files: Files;
}

/** Starts a real Gitea with the organisation `acme`, for the home cluster. Its settings list only `acme/billing`. */
export async function startForge() {
  const server = await startGitea('[webhook]\nALLOWED_HOST_LIST = private\n', NODE_ADDRESS);
  const owner = await server.addAccount('owner');
  const bot = await server.addAccount('mesh-bot', BOT_SCOPES);
  await owner.request('POST /orgs', { username: 'acme' });
  const nameOf = (name: string) => `${NODE_ADDRESS}/acme/${name}`;
  const gitea = { url: server.url, token: { file: 'keys/gitea-token' } };
  const [example] = readExamples('docs/alerts.md', '## Find the commit').yaml;
  const { alerts } = parse(fillIn(example, { '[acme/*]': `[${nameOf(LISTED)}]` }));
  const admit = (name: string, { login }: GiteaAccount) =>
    owner.request(`PUT /repos/acme/${name}/collaborators/${login}`, { permission: 'write' });
  return {
    url: server.url,
    owner,
    listed: LISTED,
    /** Returns the name that mindmesh has for a repository. */
    nameOf,
    keys: { 'gitea-token': bot.token, 'gitea-webhook': WEBHOOK_SECRET },
    settings: {
      ops: { gitea, ingest: { gitea: { secrets: [{ file: 'keys/gitea-webhook' }] } } },
      agents: { gitea, alerts },
    },
    /** Creates a private repository that the token can read, and returns its first commit. */
    async create(name: string, files: Files): Promise<string> {
      await owner.request('POST /orgs/acme/repos', { name, private: true });
      await admit(name, bot);
      return commit(owner, name, files, { operation: 'create', branch: 'main', message: 'Import the code' });
    },
    /** Opens a pull request by a new account, and returns its number. */
    async propose(name: string, { author, title, files }: Change): Promise<number> {
      const account = await server.addAccount(author);
      await admit(name, account);
      await commit(account, name, files, { operation: 'upload', branch: author, message: title });
      const pull = { base: 'main', head: author, title };
      return (await account.request<{ number: number }>(`POST /repos/acme/${name}/pulls`, pull)).number;
    },
    /** Returns the merge commit. */
    async merge(name: string, number: number): Promise<string> {
      const path = `/repos/acme/${name}/pulls/${number}`;
      // Gitea refuses while it checks the pull request.
      const merge = () => owner.request(`POST ${path}/merge`, { Do: 'merge' }).then(() => true);
      await waitFor('the merge', merge, WAIT_MS);
      return (await owner.request<{ merge_commit_sha: string }>(`GET ${path}`)).merge_commit_sha;
    },
    async sendEventsTo(url: string, events = ['pull_request']): Promise<void> {
      const config = { url, content_type: 'json', secret: WEBHOOK_SECRET };
      await owner.request('POST /orgs/acme/hooks', { type: 'gitea', active: true, events, config });
    },
    stop: () => server.stop(),
  };
}

interface Commit {
  readonly operation: 'create' | 'upload';
  readonly branch: string;
  readonly message: string;
}

async function commit(author: GiteaAccount, name: string, files: Files, how: Commit): Promise<string> {
  const { operation, branch, message } = how;
  const changes = Object.entries(files).map(([path, text]) => ({ operation, path, content: btoa(text) }));
  const body = { new_branch: branch, message, files: changes };
  return (await author.request<{ commit: { sha: string } }>(`POST /repos/acme/${name}/contents`, body)).commit.sha;
}
