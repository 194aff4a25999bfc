import { appendFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { FILES } from '../../e2e/issue-story.ts';
import { Terminal } from '../../journeys/terminal.ts';
import { BOT_SCOPES, type GiteaAccount, startGitea } from '../../support/gitea/server.ts';
import { needTool } from '../need.ts';
import { CODE, PATH, ScriptedModel } from './scripted-model.ts';

export const API = '/repos/acme/shop';
/** Its name in the mesh. */
export const REPOSITORY = '127.0.0.1/acme/shop';
const BOT = 'mindmesh';

/** A comment, a review or a line of a timeline. */
export interface Entry {
  readonly id: number;
  readonly type: string;
  readonly body: string;
  readonly user: { readonly login: string } | null;
  readonly label: { readonly name: string } | null;
  readonly path?: string;
  readonly position?: number;
  readonly pull_request_review_id?: number;
}

/** What a user has before `mindmesh init`: a private repository at a real Gitea, a token, a model and a terminal. */
export class Shop {
  readonly giteaUrl: string;
  /** Owns the organisation. */
  readonly alice: GiteaAccount;
  readonly model: ScriptedModel;
  readonly terminal: Terminal;

  private constructor(giteaUrl: string, alice: GiteaAccount, model: ScriptedModel, terminal: Terminal) {
    this.giteaUrl = giteaUrl;
    this.alice = alice;
    this.model = model;
    this.terminal = terminal;
  }

  /**
   * Call it at the top of a file, because it may have to download Gitea and build the daemon.
   * @param permission of the mesh's account; only `admin` lets `init` add a webhook
   * @param isEmpty whether the repository has no commits yet
   */
  static async open(permission: 'write' | 'admin', { isEmpty = false } = {}): Promise<Shop> {
    needTool('git');
    const terminal = await Terminal.open({ after });
    const model = await ScriptedModel.start();
    const gitea = await startGitea();
    after(() => gitea.stop());
    const [alice, bot] = [await gitea.addAccount('alice'), await gitea.addAccount(BOT, BOT_SCOPES)];
    await alice.request('POST /orgs', { username: 'acme' });
    await alice.request('POST /orgs/acme/repos', { name: 'shop', auto_init: !isEmpty, private: true });
    const files = Object.entries(FILES).map(([path, text]) => ({ operation: 'create', path, content: btoa(text) }));
    if (!isEmpty) await alice.request(`POST ${API}/contents`, { files, message: 'Add totals' });
    await alice.request(`PUT ${API}/collaborators/${BOT}`, { permission });
    terminal.env.npm_config_registry = `${gitea.url}/no-registry`;
    terminal.write('gitea-token', bot.token);
    terminal.write('model-key', 'key-of-the-scripted-model');
    return new Shop(gitea.url, alice, model, terminal);
  }

  get webhookUrl(): string {
    return `http://127.0.0.1:${this.terminal.ports.aggregator}`;
  }

  /** Runs `mindmesh init` with the answers that it would ask for on a terminal, and these options. */
  async init(options: string, command = `mindmesh init ${this.giteaUrl}/acme/shop`): Promise<void> {
    const model = `--model-url ${this.model.url} --model scripted --model-key-file model-key`;
    await this.#init(command, `${model} ${options}`);
  }

  async initWithoutModel(): Promise<void> {
    const options = `--provider none --webhook-url ${this.webhookUrl} --no-wait`;
    await this.#init(`mindmesh init ${this.giteaUrl}/acme/shop`, options);
  }

  /** Sets up a node without a model, and adds the service at this port to its endpoints. */
  async initWithService(name: string, port: number): Promise<void> {
    await this.initWithoutModel();
    this.configure(`endpoints: [{ name: ${name}, url: "http://127.0.0.1:${port}" }]`);
  }

  async #init(command: string, options: string): Promise<void> {
    await this.terminal.type(`${command} --forge gitea --token-file gitea-token ${options}`);
    // No mistake of the node may lead to the real GitHub.
    this.configure(`github: { baseUrl: "${this.giteaUrl}/no-github" }`);
  }

  /** Adds a section to the file that `init` wrote. */
  configure(section: string): void {
    appendFileSync(join(this.terminal.dir, 'mindmesh.yaml'), `${section}\n`);
  }

  /** Polling reports only what happens after it has begun. */
  async awaitPolling(): Promise<void> {
    await this.terminal.until('polling to begin', () => readdirSync(join(this.terminal.dir, '.mindmesh/poll')).length);
  }

  /** Returns all events, once they are done. */
  awaitEvents(): Promise<EventLine[]> {
    return this.terminal.until('all events to be done', async () => {
      const events = await this.terminal.json<EventLine[]>('mindmesh events --limit 200');
      return events.every(({ state }) => state === 'done') ? events : undefined;
    });
  }

  /** Proposes the code with the defect. Returns the number of the pull request. */
  async openPull(title: string, path = PATH): Promise<number> {
    const head = title.toLowerCase().replaceAll(' ', '-');
    await this.alice.request(`POST ${API}/contents/${path}`, { content: btoa(CODE), new_branch: head, message: title });
    return (await this.alice.request<{ number: number }>(`POST ${API}/pulls`, { head, base: 'main', title })).number;
  }

  /** Returns what the mesh wrote at a path below the repository, like `issues/1/comments`. */
  async listOwn(path: string): Promise<Entry[]> {
    return (await this.alice.request<Entry[]>(`GET ${API}/${path}`)).filter(({ user }) => user?.login === BOT);
  }

  /** Returns everybody's comments on lines, the oldest first. */
  async listLineComments(pull: number): Promise<Entry[]> {
    const list = (path: string) => this.alice.request<Entry[]>(`GET ${API}/pulls/${pull}/${path}`);
    const comments = (await list('reviews')).map(({ id }) => list(`reviews/${id}/comments`));
    return (await Promise.all(comments)).flat().sort((a, b) => a.id - b.id);
  }

  /** Returns the first comment of the mesh at an issue or pull request that has this text. */
  awaitComment(number: number, text: string): Promise<Entry> {
    return this.terminal.until(`a comment at #${number} with "${text}"`, async () =>
      (await this.listOwn(`issues/${number}/comments`)).find(({ body }) => body.includes(text)),
    );
  }

  /** Returns a page on which alice is signed in to Gitea. */
  async signIn(browser: Browser): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 1_200, height: 900 }, deviceScaleFactor: 2 });
    const form = { user_name: this.alice.login, password: this.alice.password };
    await page.request.post(`${this.giteaUrl}/user/login`, { form });
    return page;
  }
}
