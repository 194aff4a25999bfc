import * as z from 'zod';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Secret } from '../../../node/config/secret.ts';
import type { OwnAccount } from '../shared/own-account.ts';
import type { RestApi } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';
import { fetchOne } from './fetch-one.ts';
import { requestGraphql } from './graphql.ts';
import { fetchAllPages } from './pages.ts';

const UserSchema = z.object({ login: z.string().min(1) });
const ViewerSchema = z.object({ data: z.object({ viewer: UserSchema }) });
const AppSchema = z.object({ slug: z.string() });

/** Returns the login of our own account on GitHub. @throws MeshError if GitHub does not reveal it */
export type OwnLogin = () => Promise<string>;

/** The client and identity that an effect needs to recognise its own earlier writes. */
export interface OwnParts {
  readonly github: GitHub;
  readonly self: OwnLogin;
}

interface OwnLoginOptions {
  readonly as: 'token' | 'app';
  /** The token or private key. A new value may belong to another account. */
  readonly key?: Secret;
}

/** Returns a cached lookup of the login under which GitHub shows what we write. */
export function createOwnLogin({ as, key }: OwnLoginOptions, { github }: { readonly github: GitHub }): OwnLogin {
  const logins = new WeakMap<object, Promise<string>>();
  return () =>
    logins.getOrInsertComputed(key?.state ?? github, (cacheKey) => {
      const login = as === 'app' ? fetchAppLogin(github) : fetchTokenLogin(github);
      login.catch(() => logins.delete(cacheKey));
      return login;
    });
}

async function fetchTokenLogin(github: GitHub): Promise<string> {
  try {
    return decodeResponse(UserSchema, await github.request('GET /user'), 'GET /user').login;
  } catch (error) {
    if (!hasCode(error, 'github-forbidden')) throw error;
    return fetchInstallationLogin(github);
  }
}

/** The token of an App's installation, such as a workflow's token, gets 403 at `GET /user`. */
async function fetchInstallationLogin(github: GitHub): Promise<string> {
  try {
    const reply = await requestGraphql(github, {}, { name: 'viewer', query: '{ viewer { login } }', variables: {} });
    const { login } = decodeResponse(ViewerSchema, reply, 'POST /graphql viewer').data.viewer;
    // GraphQL does not always add the suffix that REST shows.
    return login.endsWith('[bot]') ? login : `${login}[bot]`;
  } catch (error) {
    if (isUnavailable(error)) throw error;
    const problem = `the token’s login is unknown, and GraphQL did not return it either (${errorMessage(error)})`;
    const fix =
      'mindmesh needs its login to recognise its own comments. Allow the token to reach the GraphQL API, or use a personal access token or github.app.';
    throw new MeshError('github-forbidden', { request: 'GET /user', problem }, { cause: error, fix });
  }
}

/** GitHub shows what an App writes under `<slug>[bot]`. https://docs.github.com/apps/creating-github-apps */
async function fetchAppLogin(github: GitHub): Promise<string> {
  return `${decodeResponse(AppSchema, await github.request('GET /app'), 'GET /app').slug}[bot]`;
}

/** Returns the parts of the effects that all forges share. */
export function toOwnAccount({ github, self }: OwnParts): OwnAccount {
  return { api: toRestApi(github), self };
}

export function toRestApi(github: GitHub): RestApi {
  return {
    request: (route, parameters, signal) => github.request(route, parameters, signal),
    fetchOne: (route, parameters, schema, signal) => fetchOne(github, route, parameters, schema, signal),
    fetchAll: (options, signal) => fetchAllPages(github, options, signal),
  };
}
