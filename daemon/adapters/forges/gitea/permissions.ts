import { LRUCache } from 'lru-cache';
import * as z from 'zod';
import { ignoreError } from '#lib/ignore-error.ts';
import type { Association } from '#protocols/events/event.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { isSameLogin } from '../shared/own-account.ts';
import { ifFound, ifVisible, type RestParameters, splitRepository } from '../shared/rest.ts';
import type { GiteaClient } from './client.ts';
import { hasGiteaStatus } from './gitea-error.ts';
import { REPOSITORY_PATH } from './pulls.ts';
import { RepositorySchema, UserSchema } from './shapes.ts';

interface Account {
  readonly repository: string;
  readonly login: string;
}

interface PermissionsParts {
  readonly api: GiteaClient;
  readonly runtime: Pick<Runtime, 'monotonic' | 'log'>;
}

const PermissionSchema = z.object({ permission: z.string() });
const OwnershipSchema = z.object({ is_owner: z.boolean() });
const RestrictionSchema = z.object({ restricted: z.boolean() });
const TeamSchema = z.object({
  id: z.int(),
  permission: z.string(),
  units_map: z.record(z.string(), z.string()).nullish(),
});
type Team = z.infer<typeof TeamSchema>;
type WritingMode = 'admin' | 'write';

const WRITING_MODES: Readonly<Record<string, WritingMode>> = { owner: 'admin', admin: 'admin', write: 'write' };
const ASSOCIATION_TTL_MS = 60_000;
const MAX_ASSOCIATIONS = 1_024;

/**
 * Determines who may write to a repository. Gitea reports that only to administrators, and even then reports `read`
 * for a team that may write code. So the permission is deduced from what is visible, and is `read` when in doubt.
 */
export class GiteaPermissions {
  readonly #parts: PermissionsParts;
  readonly #associations = new LRUCache<string, { readonly value: Association; readonly at: number }>({
    max: MAX_ASSOCIATIONS,
  });

  constructor(parts: PermissionsParts) {
    this.#parts = parts;
  }

  /** Never cached, because it decides who may approve. */
  async permission(account: Account, signal: AbortSignal): Promise<Permission | undefined> {
    const { api } = this.#parts;
    const place = splitRepository(account.repository);
    const user = { username: account.login };
    const repository = await ifFound(api.fetchOne(`GET ${REPOSITORY_PATH}`, place, RepositorySchema, signal));
    if (repository === undefined || api.isAnonymous) return undefined;
    if (isSameLogin(account.login, repository.owner.login)) return 'admin';
    const route = `GET ${REPOSITORY_PATH}/collaborators/{username}/permission`;
    const reported = await ifVisible(api.fetchOne(route, { ...place, ...user }, PermissionSchema, signal));
    const mode = WRITING_MODES[reported?.permission ?? ''];
    const writing = mode === 'admin' ? mode : await this.#deduceWriting(account, mode === 'write', signal);
    if (writing !== undefined) return writing;
    const isOpen = !repository.private && (await this.#canSeeOwner(account, repository.owner.visibility, signal));
    return isOpen || (await this.#isListed('reviewers', account, signal)) ? 'read' : 'none';
  }

  /** Only accounts with write permission have an association. */
  async association(account: Account, signal: AbortSignal): Promise<Association> {
    if (isSameLogin(account.login, splitRepository(account.repository).owner)) return 'OWNER';
    const key = `${account.repository} ${account.login}`;
    const now = this.#parts.runtime.monotonic();
    const cached = this.#associations.get(key);
    if (cached !== undefined && now - cached.at < ASSOCIATION_TTL_MS) return cached.value;
    const permission = await this.permission(account, signal);
    const value = permission === 'admin' || permission === 'write' ? 'COLLABORATOR' : 'NONE';
    this.#associations.set(key, { value, at: now });
    return value;
  }

  /**
   * Issues can be assigned to those who may write, but also to members of teams that may only read.
   * @param isReported whether Gitea reports `write`, which it also does for a team that may only write issues
   */
  async #deduceWriting(account: Account, isReported: boolean, signal: AbortSignal): Promise<WritingMode | undefined> {
    const { api, runtime } = this.#parts;
    if (!(await this.#isListed('assignees', account, signal))) return undefined;
    const teams = await this.#listTeams(account.repository, signal);
    if (teams.length === 0) return 'write';
    const member = { org: splitRepository(account.repository).owner, username: account.login };
    const route = 'GET /users/{username}/orgs/{org}/permissions';
    if ((await ifVisible(api.fetchOne(route, member, OwnershipSchema, signal)))?.is_owner) return 'admin';

    const memberships = new Map<Team, boolean | undefined>();
    for (const team of teams) memberships.set(team, await this.#isInTeam(team.id, account.login, signal));
    const proven = teams.flatMap((team) => (memberships.get(team) && toWritingMode(team)) || []);
    if (proven.length > 0) return proven.includes('admin') ? 'admin' : 'write';
    // Teams without write access to code that would also explain what Gitea reports for the account.
    const doubts = teams.filter(
      (team) => !toWritingMode(team) && memberships.get(team) !== false && (!isReported || team.permission === 'write'),
    );
    if (doubts.length === 0 || (await this.#isOutsider(member, signal))) return 'write';
    if (!doubts.some((team) => memberships.get(team))) {
      const fix = 'add the account of gitea.token to the teams with write access';
      runtime.log.warn({ ...account, fix }, 'cannot determine the permission of a Gitea account; assuming read-only');
    }
    return undefined;
  }

  /** An owner that is not public also hides its repositories that are not marked private. */
  async #canSeeOwner(account: Account, visibility: string, signal: AbortSignal): Promise<boolean> {
    if (visibility === 'public') return true;
    const { api } = this.#parts;
    const user = { username: account.login };
    const found = await ifVisible(api.fetchOne('GET /users/{username}', user, RestrictionSchema, signal));
    if (found?.restricted !== false) return false;
    if (visibility === 'limited') return true;
    const member = { ...user, org: splitRepository(account.repository).owner };
    return (await ifVisible(api.request('GET /orgs/{org}/members/{username}', member, signal))) !== undefined;
  }

  async #isListed(
    list: 'assignees' | 'reviewers',
    { repository, login }: Account,
    signal: AbortSignal,
  ): Promise<boolean> {
    const route = `GET ${REPOSITORY_PATH}/${list}`;
    const users = await ifVisible(
      this.#parts.api.fetchOne(route, splitRepository(repository), z.array(UserSchema), signal),
    );
    return users?.some((user) => isSameLogin(user.login, login)) === true;
  }

  async #listTeams(repository: string, signal: AbortSignal): Promise<readonly Team[]> {
    const route = `GET ${REPOSITORY_PATH}/teams`;
    const teams = this.#parts.api.fetchOne(route, splitRepository(repository), z.array(TeamSchema), signal);
    // 405: the repository belongs to a person.
    return (await ignoreError(teams, (error) => hasGiteaStatus(error, 405))) ?? [];
  }

  /** Undefined unless our own account is in the team, or owns the organisation. */
  async #isInTeam(id: number, login: string, signal: AbortSignal): Promise<boolean | undefined> {
    const pages = { route: 'GET /teams/{id}/members', parameters: { id }, schema: UserSchema };
    return (await ifVisible(this.#parts.api.fetchAll(pages, signal)))?.items.some((user) =>
      isSameLogin(user.login, login),
    );
  }

  /** Whether an account is known to be in no team at all. Only a member sees all members. */
  async #isOutsider(member: RestParameters, signal: AbortSignal): Promise<boolean> {
    const { api } = this.#parts;
    const route = 'GET /orgs/{org}/members/{username}';
    const own = await ifVisible(api.request(route, { ...member, username: await api.ownLogin() }, signal));
    return own !== undefined && (await ifFound(api.request(route, member, signal))) === undefined;
  }
}

function toWritingMode({ permission, units_map: units }: Team): WritingMode | undefined {
  return WRITING_MODES[permission] === 'admin' ? 'admin' : WRITING_MODES[units?.['repo.code'] ?? ''];
}
