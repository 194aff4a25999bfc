import { PERMISSIONS, type Permission } from '../../../protocols/repositories/permission.ts';
import { ACCOUNTS, type Account } from './accounts.ts';
import { mayRequest, type Permissions } from './app-rules.ts';
import { type Answer, type Ask, accountOf, LabProblem, ok, type Routes } from './router.ts';

const NOT_ACCESSIBLE = 'Resource not accessible by integration';

/**
 * Gap: `emulate` treats every member as an administrator, and does not know who is not a collaborator.
 * https://docs.github.com/rest/collaborators/collaborators#get-repository-permissions-for-a-user
 */
export class LabPermissions {
  /** Logins whose token is fine-grained. Such a token cannot have the permission Checks. */
  readonly fineGrained = new Set<string>();
  /** The `permissions` of the workflow whose token `ci` has, such as `pull_requests: 'write'`. Default: all. */
  workflow: Permissions | undefined;
  /** Refuses the GraphQL field `viewer` to Apps, as a proxy might. */
  hidesViewer = false;
  readonly #given = new Map<string, Permission>();

  /**
   * Sets the permission of an account, independently of the association in its comments. Default: `write` for accounts
   * that may write, `read` for others.
   */
  give(login: string, permission: Permission): void {
    this.#given.set(login, permission);
  }

  /** @throws LabProblem 403 for the check runs and suites of a private repository */
  refuseChecks({ account, url }: Ask, isPrivate: boolean): void {
    if (isPrivate && this.fineGrained.has(account?.login ?? '') && /\/check-(runs|suites)/.test(url.pathname))
      throw new LabProblem(403, 'Resource not accessible by personal access token');
  }

  /** Returns the refusal of a request that an App's token may not send. GraphQL reports it with status 200. */
  refuseApp(account: Account | undefined, method: string, path: string, body: string): Answer | undefined {
    if (account?.isApp !== true) return undefined;
    const granted = account === ACCOUNTS.ci ? this.workflow : undefined;
    const isGranted = granted === undefined || mayRequest({ ...granted, metadata: 'read' }, method, path, body);
    const isHidden = path === '/user' || (this.hidesViewer && /\bviewer\b/.test(body));
    if (isGranted && !isHidden) return undefined;
    return path === '/graphql'
      ? ok({ data: null, errors: [{ type: 'FORBIDDEN', message: NOT_ACCESSIBLE }] })
      : ok({ message: NOT_ACCESSIBLE }, 403);
  }

  routes(): Routes {
    return { 'GET /repos/{owner}/{repo}/collaborators/{username}/permission': (ask) => this.#answer(ask) };
  }

  #answer(ask: Ask) {
    accountOf(ask);
    const { username: login = '' } = ask.params;
    const known = Object.values(ACCOUNTS).find((each) => each.login === login);
    if (known === undefined) throw new LabProblem(404, `${login} is not a user`);
    const permission = this.#given.get(login) ?? PERMISSIONS[known.mayWrite ? 1 : 2];
    return ok({ permission, role_name: permission, user: { login, type: 'User' } });
  }
}
