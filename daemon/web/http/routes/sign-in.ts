import type { IncomingMessage } from 'node:http';
import { ignoreError } from '#lib/ignore-error.ts';
import {
  LinkRequestSchema,
  LinkSchema,
  SessionQuerySchema,
  SessionSchema,
  SIGN_IN_PATHS,
  SignInRequestSchema,
} from '#protocols/api/sign-in.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Routes } from '../app.ts';
import type { AcceptedTokens } from '../auth/accepted-tokens.ts';
import { FIRST_TOKEN_CALLER } from '../auth/auth.ts';
import { BROWSER_TOKEN_TTL_MS } from '../auth/browser-tokens.ts';
import { assertRole, type Caller, requireAccessRole, requireCaller } from '../auth/caller.ts';
import { formatSetCookie, readCookie } from '../auth/cookies.ts';
import { isSameOrigin } from '../auth/same-origin.ts';
import type { SignIns } from '../auth/sign-ins.ts';
import { PAGE_PATH } from './page.ts';

export interface SignInApi {
  /** Name of the cookie. */
  readonly cookie: string;
  readonly signIns: Pick<SignIns, 'createCode' | 'redeem'>;
  readonly tokens: Pick<AcceptedTokens, 'signOut'>;
  /** Returns the caller that a token belongs to. */
  readonly resolveToken: (token: string) => Caller | undefined;
  /** URL of the dashboard. @throws MeshError `run-elsewhere` if this node has none */
  readonly page: () => string;
}

/** Routes for browser sign-in. */
export function signInRoutes({ cookie, signIns, tokens, resolveToken, page }: SignInApi): Routes {
  const obtainToken = async (body: { token: string } | { code: string }): Promise<string | undefined> => {
    if ('code' in body) return signIns.redeem('link', body.code);
    const caller = resolveToken(body.token);
    if (caller !== undefined) requireAccessRole(caller);
    if (caller !== FIRST_TOKEN_CALLER) return caller?.isBrowser ? body.token : signIns.redeem('token', body.token);
    // The first token is for emergencies, so it also works while no sign-in can be stored.
    const { code } = signIns.createCode({ name: caller.name, role: 'admin' });
    return (await ignoreError(signIns.redeem('link', code), isUnstored)) ?? body.token;
  };
  return (app) => {
    const session = { response: { 200: SessionSchema } };
    app.get(
      SIGN_IN_PATHS.session,
      { schema: { summary: 'Name and role of the caller', ...session }, config: { access: 'viewer' } },
      async (request) => {
        const caller = requireCaller(request);
        const isSignedIn = readCookie(request.raw, cookie) !== undefined && !caller.isByAddress;
        return { name: caller.name, role: requireAccessRole(caller), isSignedIn };
      },
    );
    const signIn = {
      summary: 'Sign a browser in with a token or the code of a sign-in link',
      body: SignInRequestSchema,
    };
    app.post(
      SIGN_IN_PATHS.session,
      { schema: { ...signIn, ...session, querystring: SessionQuerySchema }, config: { open: true } },
      async ({ body, query, raw }, reply) => {
        const token = isSameOrigin(raw) ? await obtainToken(body) : undefined;
        const caller = token === undefined ? undefined : resolveToken(token);
        if (token === undefined || caller === undefined) {
          throw new MeshError('sign-in-refused', { what: 'token' in body ? 'token' : 'link' });
        }
        // The browser forgets its earlier token, so nobody could sign that out later.
        const earlier = readCookie(raw, cookie);
        if (earlier !== undefined && earlier !== token) await ignoreError(tokens.signOut(earlier), isUnstored);
        const seconds = BROWSER_TOKEN_TTL_MS / 1_000;
        reply.header(
          'set-cookie',
          formatSetCookie(cookie, token, { seconds, secure: isSecure(raw), path: query.prefix }),
        );
        return { name: caller.name, role: requireAccessRole(caller), isSignedIn: true };
      },
    );
    app.delete(
      SIGN_IN_PATHS.session,
      { schema: { summary: 'Sign a browser out', querystring: SessionQuerySchema }, config: { open: true } },
      async ({ query, raw }, reply) => {
        const token = isSameOrigin(raw) ? readCookie(raw, cookie) : undefined;
        if (token !== undefined) {
          await tokens.signOut(token);
          reply.header(
            'set-cookie',
            formatSetCookie(cookie, '', { seconds: 0, secure: isSecure(raw), path: query.prefix }),
          );
        }
        return reply.code(204).send();
      },
    );
    const link = {
      summary: 'Create a single-use sign-in link',
      body: LinkRequestSchema,
      response: { 200: LinkSchema },
    };
    app.post(SIGN_IN_PATHS.link, { schema: link, config: { access: 'viewer', reveals: true } }, async (request) => {
      const caller = requireCaller(request);
      const { role = requireAccessRole(caller) } = request.body;
      assertRole(caller, role);
      assertMayCreateLink(caller);
      const { code, expiresAt } = signIns.createCode({ name: caller.name, role, parent: caller.tokenHash });
      return { url: `${page()}${PAGE_PATH}/#code=${code}`, expiresAt };
    });
  };
}

/**
 * A sign-in ends with the token behind its link. Without such a token, it would outlast the access of its creator.
 * @throws MeshError `not-allowed`
 */
function assertMayCreateLink({ isBrowser, isByAddress, proof }: Caller): void {
  if (!isBrowser && !isByAddress) return;
  const who = isBrowser ? 'a signed-in browser' : proof;
  const fix = 'Open the dashboard without a link. For a link, run `mindmesh ui` on the node, or with a named token.';
  throw new MeshError('not-allowed', { who, action: 'create a sign-in link' }, { fix });
}

/** Whether the disk or the list of sign-ins is full. A revocation takes effect all the same. */
function isUnstored(error: unknown): boolean {
  return hasCode(error, 'file-unusable') || hasCode(error, 'overloaded');
}

/** Also true behind a TLS-terminating proxy, with or without X-Forwarded-Proto. */
function isSecure({ socket, headers }: IncomingMessage): boolean {
  return 'encrypted' in socket || headers['x-forwarded-proto'] === 'https' || /^https:/.test(headers.origin ?? '');
}
