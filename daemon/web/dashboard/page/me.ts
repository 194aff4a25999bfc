import { signal } from '@preact/signals';
import type { AccessRole } from '#protocols/api/access.ts';
import type { SignInSession } from '#protocols/api/sign-in.ts';
import { ApiError, onUnauthenticated, open, send } from './api.ts';
import { ROOT } from './root.ts';

const PATH = '/v1/session';
/** Scopes the cookie, so that other applications behind the same proxy do not receive it. */
const SCOPED_PATH = ROOT === '' ? PATH : `${PATH}?${new URLSearchParams({ prefix: ROOT })}`;
const ROLES: readonly AccessRole[] = ['viewer', 'operator', 'admin'];
const CHECK_TIMEOUT_MS = 2_000;

/** The current session. Undefined while loading, null if not signed in. */
export const me = signal<SignInSession | null | undefined>(undefined);

/** Why the sign-in form is shown, or why the last attempt failed. */
export const signInProblem = signal<string | undefined>(undefined);

onUnauthenticated(() => {
  if (me.value != null) signInProblem.value = 'Your sign-in has ended. Sign in again.';
  me.value = null;
});

export function hasRole(needed: AccessRole): boolean {
  return me.value != null && ROLES.indexOf(me.value.role) >= ROLES.indexOf(needed);
}

/** Signs in with the code in the URL, if there is one, and removes it from the URL. */
export async function restoreSession(): Promise<void> {
  const code = new URLSearchParams(location.hash.slice(1)).get('code');
  if (code === null) return loadSession();
  history.replaceState(null, '', location.pathname + location.search);
  await signIn({ code });
}

async function loadSession(): Promise<void> {
  try {
    me.value = await send<SignInSession>('GET', PATH);
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 401)) setTimeout(loadSession, 1_000);
  }
}

/** Updates the session, unless the node is unreachable. */
export async function checkSession(): Promise<void> {
  try {
    me.value = await (await open(PATH, { signal: AbortSignal.timeout(CHECK_TIMEOUT_MS) })).json();
  } catch {
    // A 401 has already ended the session.
  }
}

export async function signIn(credentials: { readonly token: string } | { readonly code: string }): Promise<void> {
  try {
    me.value = await send<SignInSession>('POST', SCOPED_PATH, credentials);
  } catch (error) {
    signInProblem.value = error instanceof ApiError ? `${error.message}. ${error.fix}` : String(error);
    await loadSession();
  }
}

export async function signOut(): Promise<void> {
  await send('DELETE', SCOPED_PATH);
  await loadSession();
}
