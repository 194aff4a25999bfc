import { signal } from '@preact/signals';
import type { AccessRole } from '#protocols/api/access.ts';
import type { SignInSession } from '#protocols/api/sign-in.ts';
import { ApiError, send } from './api.ts';
import { ROOT } from './root.ts';

const PATH = '/v1/session';
/** Scopes the cookie, so that other applications behind the same proxy do not receive it. */
const SCOPED_PATH = ROOT === '' ? PATH : `${PATH}?${new URLSearchParams({ prefix: ROOT })}`;
const ROLES: readonly AccessRole[] = ['viewer', 'operator', 'admin'];

/** The current session. Undefined while loading, null if not signed in. */
export const me = signal<SignInSession | null | undefined>(undefined);

export function hasRole(needed: AccessRole): boolean {
  return me.value != null && ROLES.indexOf(me.value.role) >= ROLES.indexOf(needed);
}

/** Signs in with the code in the URL, if there is one, and removes it from the URL. */
export async function restoreSession(): Promise<string | undefined> {
  const code = new URLSearchParams(location.hash.slice(1)).get('code');
  if (code === null) return loadSession();
  history.replaceState(null, '', location.pathname + location.search);
  return (await signIn({ code })) ?? (me.value === undefined ? loadSession() : undefined);
}

async function loadSession(): Promise<undefined> {
  try {
    me.value = await send<SignInSession>('GET', PATH);
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) me.value = null;
    else setTimeout(loadSession, 1_000);
  }
}

/** Returns the error message, if it fails. */
export async function signIn(
  credentials: { readonly token: string } | { readonly code: string },
): Promise<string | undefined> {
  try {
    me.value = await send<SignInSession>('POST', SCOPED_PATH, credentials);
    return undefined;
  } catch (error) {
    await loadSession();
    return error instanceof ApiError ? `${error.message}. ${error.fix}` : String(error);
  }
}

export async function signOut(): Promise<void> {
  await send('DELETE', SCOPED_PATH);
  await loadSession();
}
