import assert from 'node:assert/strict';
import { join } from 'node:path';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import type { Concern, StatusView } from '../../protocols/api/operator.ts';
import type { Kind } from '../../protocols/events/event.ts';
import type { Person } from '../support/github-lab/person.ts';
import { submitManifest } from '../support/init-rig.ts';
import { type Dialect, type Mind, startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import type { Running, Terminal } from './terminal.ts';

export const MODEL_KEY = 'key-of-the-journey-0123456789';

/** Starts a scripted OpenAI, and exports its address and key in the terminal. Returns the prompts that it gets. */
export async function startModel(
  t: { after(end: () => Promise<void>): void },
  terminal: Terminal,
  mind: Mind,
): Promise<readonly string[]> {
  const prompts: string[] = [];
  // The dialect knows one key, which is too short to be masked.
  const withKey: Dialect = ({ headers, ...request }, answer) =>
    openAi({ ...request, headers: { authorization: headers.authorization?.replace(MODEL_KEY, 'key') } }, answer);
  const server = await startModelServer(withKey, (asked) => {
    prompts.push(asked.text);
    return mind(asked);
  });
  t.after(() => server.close());
  Object.assign(terminal.env, { OPENAI_BASE_URL: server.url, OPENAI_API_KEY: MODEL_KEY });
  return prompts;
}

/** Starts `mindmesh init`, and creates and installs its App as a browser does. */
export async function startInit(terminal: Terminal, line: string): Promise<Running> {
  // Without a terminal, `init` waits for the browser only with `--timeout`.
  const init = terminal.start(`${line} --timeout 2m`);
  assert.equal(await (await fetch(await submitManifest(init.printed))).text(), 'Installed');
  return init;
}

/** Returns a client of the terminal's node, for waiting: a command in a loop would keep a processor busy. */
export function connect(terminal: Terminal): OperatorClient {
  return new OperatorClient(join(terminal.dir, '.mindmesh/mindmesh.sock'));
}

/** Returns the id of the subject's event of this kind once it is done. */
export async function awaitEnd(terminal: Terminal, kind: Kind, subject: string): Promise<string> {
  const probe = async () => (await connect(terminal).events({ kind, subject })).find(({ state }) => state === 'done');
  return (await terminal.until(`${kind} of ${subject} to be done`, probe)).eventId;
}

/** Returns the page of a new pull request of `acme/app` once it has a review and a summary. */
export async function awaitReview(terminal: Terminal, person: Person, number: number) {
  await awaitEnd(terminal, 'pr_created', `acme/app#${number}`);
  return terminal.until(`the review and the summary of #${number}`, async () => {
    const view = await viewPull(person, number);
    return view.comments.length > 0 && view.reviews.includes('COMMENTED') && isChecked(view) ? view : undefined;
  });
}

/** Whether the check `mindmesh` has a result. */
export function isChecked({ checks }: { readonly checks: readonly string[] }): boolean {
  return checks.some((check) => /^mindmesh: (?!in_progress)/.test(check));
}

/** Returns what `mindmesh status` lists, except about the sandbox, which depends on the machine's packages. */
export async function listConcerns(terminal: Terminal): Promise<Concern[]> {
  return (await terminal.json<StatusView>('mindmesh status')).concerns.filter(({ about }) => about !== 'runs');
}

/** Returns what the page of a pull request shows. */
export async function viewPull(person: Person, number: number) {
  const pull = '/repos/{owner}/{repo}/pulls/{pull_number}';
  const { head } = await person.request(`GET ${pull}`, { pull_number: number });
  const [comments, reviews, remarks, runs] = await Promise.all([
    person.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: number }),
    person.all(`GET ${pull}/reviews`, { pull_number: number }),
    person.all(`GET ${pull}/comments`, { pull_number: number }),
    person.request('GET /repos/{owner}/{repo}/commits/{ref}/check-runs', { ref: Object(head).sha, filter: 'all' }),
  ]);
  return {
    comments: comments.map(({ body }) => String(body)),
    reviews: reviews.map(({ state }) => state),
    remarks: remarks.map(({ path, line }) => `${path}:${line}`),
    checks: (runs.check_runs as { name: string; status: string; conclusion: string | null }[])
      .map(({ name, status, conclusion }) => `${name}: ${conclusion ?? status}`)
      .sort(),
  };
}
