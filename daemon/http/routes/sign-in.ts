import type { IncomingMessage } from 'node:http';
import {
  LinkRequestSchema,
  LinkSchema,
  SessionQuerySchema,
  SessionSchema,
  SIGN_IN_PATHS,
  SignInRequestSchema,
} from '../../../protocols/api/sign-in.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { Routes } from '../app.ts';
import { assertRole, type Caller, requireCaller } from '../auth/caller.ts';
import { formatSetCookie, readCookie } from '../auth/cookies.ts';
import { isSameOrigin } from '../auth/same-origin.ts';
import { BROWSER_TOKEN_TTL_DAYS, type SignIns } from '../auth/sign-ins.ts';
import { PAGE_PATH } from './page.ts';

export interface SignInApi {
  /** Name of the cookie. */
  readonly cookie: string;
  readonly signIns: SignIns;
  /** Returns the caller that a token belongs to. */
  readonly resolveToken: (token: string) => Caller | undefined;
  /** Address of the dashboard. @throws MeshError `run-elsewhere` if this node has none */
  readonly page: () => string;
}

/** Routes for browser sign-in. */
export function signInRoutes({ cookie, signIns, resolveToken, page }: SignInApi): Routes {
  return (app) => {
    const session = { response: { 200: SessionSchema } };
    app.get(
      SIGN_IN_PATHS.session,
      { schema: { summary: 'Who the caller is', ...session }, config: { access: 'viewer' } },
      async (request) => {
        const { name, role } = requireCaller(request);
        return { name, role, isSignedIn: readCookie(request.raw, cookie) !== undefined };
      },
    );
    const signIn = { summary: 'Sign a browser in, by a token or the code of a link', body: SignInRequestSchema };
    app.post(
      SIGN_IN_PATHS.session,
      { schema: { ...signIn, ...session, querystring: SessionQuerySchema }, config: { open: true } },
      async ({ body, query, raw }, reply) => {
        const token = 'token' in body ? body.token : await signIns.redeem(body.code);
        const caller = token === undefined ? undefined : resolveToken(token);
        if (token === undefined || caller === undefined || !isSameOrigin(raw)) {
          throw new MeshError('sign-in-refused', { what: 'token' in body ? 'token' : 'link' });
        }
        const seconds = BROWSER_TOKEN_TTL_DAYS * 86_400;
        reply.header(
          'set-cookie',
          formatSetCookie(cookie, token, { seconds, secure: isSecure(raw), path: query.prefix }),
        );
        return { name: caller.name, role: caller.role, isSignedIn: true };
      },
    );
    app.delete(
      SIGN_IN_PATHS.session,
      { schema: { summary: 'Sign a browser out', querystring: SessionQuerySchema }, config: { open: true } },
      async ({ query, raw }, reply) => {
        if (isSameOrigin(raw)) {
          await signIns.signOut(readCookie(raw, cookie) ?? '');
          reply.header(
            'set-cookie',
            formatSetCookie(cookie, '', { seconds: 0, secure: isSecure(raw), path: query.prefix }),
          );
        }
        return reply.code(204).send();
      },
    );
    const link = {
      summary: 'A link that signs a browser in, once',
      body: LinkRequestSchema,
      response: { 200: LinkSchema },
    };
    app.post(SIGN_IN_PATHS.link, { schema: link, config: { access: 'viewer', reveals: true } }, async (request) => {
      const caller = requireCaller(request);
      const { role = caller.role } = request.body;
      assertRole(caller, role);
      const { code, expiresAt } = signIns.createCode({ name: caller.name, role });
      return { url: `${page()}${PAGE_PATH}/#code=${code}`, expiresAt };
    });
  };
}

/** Also true behind a TLS-terminating proxy, with or without X-Forwarded-Proto. */
function isSecure({ socket, headers }: IncomingMessage): boolean {
  return 'encrypted' in socket || headers['x-forwarded-proto'] === 'https' || /^https:/.test(headers.origin ?? '');
}
