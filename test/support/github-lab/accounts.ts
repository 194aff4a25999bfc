import type { IncomingHttpHeaders } from 'node:http';
import * as z from 'zod';

/** An account at the stand-in. */
export interface Account {
  readonly login: string;
  readonly isApp: boolean;
  readonly mayWrite: boolean;
  readonly token: string;
  /** Repositories (`owner/name`) that the token is limited to. */
  readonly repositories?: readonly string[];
}

/**
 * Accounts of every lab. `alice` and `bob` are members of the organisation that owns the repositories, privately unless
 * a test calls `lab.memberships.publicize`. `mallory` is a stranger, and so is `eli` until a test gives a permission.
 * `mesh-bot` is the account of a mesh that uses a token instead of an App. `ci` and `linter` are other Apps that check
 * commits. `ci` has a workflow's token, which `lab.permissions.workflow` restricts.
 */
export const ACCOUNTS = {
  alice: account('alice', true),
  bob: account('bob', true),
  mallory: account('mallory', false),
  'mesh-bot': account('mesh-bot', true),
  ci: { ...account('github-actions[bot]', true), isApp: true },
  linter: { ...account('super-linter[bot]', true), isApp: true },
  eli: account('eli', false),
} as const satisfies Record<string, Account>;
export type AccountName = keyof typeof ACCOUNTS;

export const APP = { id: 12_345, slug: 'my-mesh', login: 'my-mesh[bot]', installation: 100 } as const;

/** https://docs.github.com/rest/apps/apps#create-an-installation-access-token-for-an-app */
const InstallationToken = z.object({
  token: z.string(),
  permissions: z.object({ contents: z.string().optional() }),
  repositories: z.array(z.object({ full_name: z.string() })).optional(),
});

function account(login: string, mayWrite: boolean): Account {
  return { login, isApp: false, mayWrite, token: `token-of-${login}` };
}

/** Tokens → accounts. Tokens of the App's installations are added when they are issued. */
export class Accounts {
  readonly #byToken = new Map<string, Account>(Object.values(ACCOUNTS).map((each) => [each.token, each]));

  learnInstallation(answer: unknown): void {
    const { token, permissions, repositories } = InstallationToken.parse(answer);
    const only = repositories && { repositories: repositories.map(({ full_name: name }) => name) };
    this.#byToken.set(token, {
      login: APP.login,
      isApp: true,
      mayWrite: permissions.contents === 'write',
      token,
      ...only,
    });
  }

  /** Finds the account by `Authorization: token …`, `Bearer …`, or the password of `Basic …`, as git sends it. */
  of({ authorization = '' }: IncomingHttpHeaders): Account | undefined {
    const [scheme = '', value = ''] = authorization.split(/\s+/);
    const isBasic = scheme.toLowerCase() === 'basic';
    const token = isBasic
      ? Buffer.from(value, 'base64')
          .toString()
          .replace(/^[^:]*:/, '')
      : value;
    return this.#byToken.get(token);
  }
}
