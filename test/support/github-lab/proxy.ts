import { ACCOUNTS, type Account } from './accounts.ts';
import type { BareRepository, Moved } from './bare-repository.ts';
import type { Deliveries } from './deliveries.ts';
import type { DiffFaults } from './diffs.ts';
import { listAliases } from './emulated.ts';
import type { Answer, Json } from './router.ts';

/** Parts that the files for the gaps share. */
export interface LabParts {
  /** Public base URL of the lab, which starts every URL in an answer. */
  readonly url: string;
  readonly deliveries: Deliveries;
  readonly diffs: DiffFaults;
  /** @throws LabProblem 404 */
  repository(name: string): BareRepository;
  /** Sends a request to `emulate` as the given account. */
  emulate(as: Account, method: string, path: string, body?: Json): Promise<Answer>;
  /** Sends webhooks and updates pull requests after refs have moved. */
  moved(repository: BareRepository, by: Account, refs: readonly Moved[]): Promise<void>;
}

const REQUESTS_PER_ALIAS = 1_000;

/** Sends JSON to `emulate`, and replaces its address in the answer by the lab's. */
export class Emulated {
  readonly #from: string;
  readonly #to: () => string;
  #requests = 0;

  constructor(from: string, to: () => string) {
    this.#from = from;
    this.#to = to;
  }

  async ask(
    method: string,
    path: string,
    headers: Record<string, string>,
    body?: Uint8Array | string,
  ): Promise<Answer> {
    const response = await fetch(`${this.#from}${path}`, {
      method,
      headers: { 'content-type': 'application/json', ...headers, ...this.#takeTurn(headers) },
      ...(body !== undefined && method !== 'GET' && method !== 'HEAD' && { body }),
    });
    const text = (await response.text()).replaceAll(this.#from, this.#to());
    const link = response.headers.get('link')?.replaceAll(this.#from, this.#to());
    const json = text === '' ? undefined : JSON.parse(text);
    return { status: response.status, json, ...(link && { headers: { link } }) };
  }

  /** Does the same for the body of a webhook. */
  readdressed(text: string): string {
    return text.replaceAll(this.#from, this.#to());
  }

  #takeTurn({ authorization = '' }: Record<string, string>): Record<string, string> {
    const account = Object.values(ACCOUNTS).find(({ token }) => authorization.endsWith(` ${token}`));
    if (account === undefined) return {};
    const aliases = listAliases(account.token);
    return { authorization: `token ${aliases[Math.floor(this.#requests++ / REQUESTS_PER_ALIAS) % aliases.length]}` };
  }
}
