import { unescape as decode } from 'node:querystring';

/** Stands in for a token where a package manager requires one. The gate forwards no login of the sandbox. */
export const TOKEN_PLACEHOLDER = 'added-by-the-node';
/** A shorter secret may occur in a package by chance. */
const MIN_SECRET_CHARS = 16;

/** Where a login is valid. */
export interface LoginScope {
  /** Common prefix of the URLs. */
  readonly prefix: string;
  /** Restricts what follows the prefix, where the same token also opens other APIs of the server. */
  readonly paths?: RegExp;
}

export class ExposedLoginError extends Error {
  override readonly message = 'its response contains the login, which must not enter the sandbox';
}

/** Credentials for a registry. They are in private fields, so that neither logs nor cache keys include them. */
export class Login {
  readonly prefix: string;
  readonly #paths: RegExp | undefined;
  readonly #authorization: string;
  readonly #secrets: readonly string[];

  static basic(scope: LoginScope, username: string, password: string): Login {
    const encode = (text: string) => Buffer.from(text).toString('base64');
    return new Login(scope, `Basic ${encode(`${username}:${password}`)}`, [password, encode(password)]);
  }

  /** Returns the login in a URL; undefined if it has none. By default, it is valid below that URL. */
  static fromUrl(url: URL, scope: LoginScope = { prefix: removeLogin(url) }): Login | undefined {
    if (url.username === '' && url.password === '') return undefined;
    return Login.basic(scope, decode(url.username), decode(url.password));
  }

  /** @param authorization value of the header */
  constructor({ prefix, paths }: LoginScope, authorization: string, secrets: readonly string[] = []) {
    this.prefix = prefix;
    this.#paths = paths;
    this.#authorization = authorization;
    const all = [authorization.replace(/^\w+ /, ''), ...secrets];
    this.#secrets = all.filter(({ length }) => length >= MIN_SECRET_CHARS);
  }

  get authorization(): string {
    return this.#authorization;
  }

  covers(url: URL): boolean {
    const address = removeLogin(url);
    return address.startsWith(this.prefix) && (this.#paths?.test(address.slice(this.prefix.length)) ?? true);
  }

  /** Passes a response on, and fails before it repeats a secret, as some registries do in their download URLs. */
  async *screen(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    const overlap = Math.max(0, ...this.#secrets.map((secret) => Buffer.byteLength(secret)));
    let held = Buffer.alloc(0);
    for await (const chunk of body) {
      const data = Buffer.concat([held, chunk]);
      if (this.#secrets.some((secret) => data.includes(secret))) throw new ExposedLoginError();
      const end = Math.max(0, data.length - overlap);
      held = data.subarray(end);
      yield data.subarray(0, end);
    }
    yield held;
  }
}

/** Returns the most specific login for a URL; of equal ones, the first. */
export function findLogin(logins: readonly Login[], url: URL): Login | undefined {
  return logins.filter((each) => each.covers(url)).sort((a, b) => b.prefix.length - a.prefix.length)[0];
}

export function removeLogin({ protocol, host, pathname }: URL): string {
  return `${protocol}//${host}${pathname}`;
}
