import { batch, effect, signal } from '@preact/signals';
import type { AccessRole } from '#protocols/api/access.ts';
import type { SignInSession } from '#protocols/api/sign-in.ts';
import { ApiError, describeError, onUnauthenticated, open, send } from './api.ts';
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

/** Shows the form on a node that lets this address read without a sign-in. */
export const isSigningIn = signal(false);

const AUTHOR_KEY = 'author';

/** Whose unsent input the tab stores. It outlasts the end of a sign-in, but does not reach the next person. */
export const author = signal(sessionStorage.getItem(AUTHOR_KEY));

effect(() => {
  const person = me.value && `${me.value.name} ${me.value.role}`;
  if (!person || isSigningIn.value || person === author.peek()) return;
  sessionStorage.clear();
  sessionStorage.setItem(AUTHOR_KEY, person);
  author.value = person;
});

function endSession(): void {
  if (me.value != null) signInProblem.value = 'Your sign-in has ended. Sign in again.';
  me.value = null;
}

onUnauthenticated(endSession);
// A link that is pasted into an open tab does not reload the page.
addEventListener('hashchange', () => void restoreSession());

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

/** @param offersForm whether the form stays on a node that would otherwise make the person a viewer without a word */
async function loadSession(offersForm = false): Promise<void> {
  try {
    const session = await send<SignInSession>('GET', PATH);
    batch(() => {
      me.value = session;
      isSigningIn.value = offersForm && !session.isSignedIn;
    });
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 401)) setTimeout(loadSession, 1_000, offersForm);
  }
}

/** Updates the session, unless the node is unreachable. */
export async function checkSession(): Promise<void> {
  const known = me.value;
  try {
    const current: SignInSession = await (await open(PATH, { signal: AbortSignal.timeout(CHECK_TIMEOUT_MS) })).json();
    if (me.value !== known || JSON.stringify(current) === JSON.stringify(known)) return;
    // A node that lets this address read sends no 401.
    if (known?.isSignedIn && !current.isSignedIn) endSession();
    else me.value = current;
  } catch {
    // A 401 has already ended the session.
  }
}

export async function signIn(credentials: { readonly token: string } | { readonly code: string }): Promise<void> {
  try {
    me.value = await send<SignInSession>('POST', SCOPED_PATH, credentials);
    signInProblem.value = undefined;
    isSigningIn.value = false;
  } catch (error) {
    signInProblem.value = describeError(error);
    await loadSession(true);
  }
}

/** @throws ApiError */
export async function signOut(): Promise<void> {
  await send('DELETE', SCOPED_PATH);
  // The input of forms is not for the next person.
  sessionStorage.clear();
  author.value = null;
  await loadSession(true);
}

/** Leaves the form without signing in. */
export function continueAsViewer(): void {
  isSigningIn.value = false;
  signInProblem.value = undefined;
}
