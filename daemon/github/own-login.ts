import * as z from 'zod';
import { hasCode } from '../../protocols/errors.ts';
import type { OwnAccount } from '../forge/own-account.ts';
import { formatRequest, type RestApi } from '../forge/rest.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';
import { fetchAllPages } from './pages.ts';

const UserSchema = z.object({ login: z.string() });
const AppSchema = z.object({ slug: z.string() });

/** Returns the login of our own account on GitHub. */
export type OwnLogin = () => Promise<string | undefined>;

/** The client and identity that an effect needs to recognise its own earlier writes. */
export interface OwnParts {
  readonly github: GitHub;
  readonly self: OwnLogin;
}

/**
 * Returns a cached lookup of the login under which GitHub shows what we write. It yields undefined if GitHub does not
 * reveal it: an installation token that is configured as a plain token may not query it.
 */
export function createOwnLogin(
  { as }: { readonly as: 'token' | 'app' },
  { github }: { readonly github: GitHub },
): OwnLogin {
  let cached: Promise<string | undefined> | undefined;
  return () => {
    cached ??= (as === 'app' ? fetchAppLogin(github) : fetchTokenLogin(github)).catch((error: unknown) => {
      cached = undefined;
      throw error;
    });
    return cached;
  };
}

async function fetchTokenLogin(github: GitHub): Promise<string | undefined> {
  try {
    return decodeResponse(UserSchema, await github.request('GET /user'), 'GET /user').login;
  } catch (error) {
    if (hasCode(error, 'github-forbidden')) return undefined;
    throw error;
  }
}

/** GitHub shows what an App writes under `<slug>[bot]`. https://docs.github.com/apps/creating-github-apps */
async function fetchAppLogin(github: GitHub): Promise<string> {
  return `${decodeResponse(AppSchema, await github.request('GET /app'), 'GET /app').slug}[bot]`;
}

/** Returns the parts of the effects that all forges share. */
export function toOwnAccount({ github, self }: OwnParts): OwnAccount {
  const api: RestApi = {
    request: (route, parameters, signal) => github.request(route, parameters, signal),
    fetchOne: async (route, parameters, schema, signal) =>
      decodeResponse(schema, await github.request(route, parameters, signal), formatRequest(route, parameters)),
    fetchAll: (options, signal) => fetchAllPages(github, options, signal),
  };
  return { api, self };
}
