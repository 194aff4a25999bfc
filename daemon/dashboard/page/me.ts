import { signal } from '@preact/signals';
import type { AccessRole } from '../../../protocols/api/access.ts';
import type { Session } from '../../../protocols/api/sign-in.ts';
import { Refusal, send } from './api.ts';
import { ROOT } from './root.ts';

const PATH = '/v1/session';
/** Keeps the cookie from other applications behind the same proxy. */
const SCOPED_PATH = ROOT === '' ? PATH : `${PATH}?${new URLSearchParams({ prefix: ROOT })}`;
const ROLES: readonly AccessRole[] = ['viewer', 'operator', 'admin'];

/** Who looks at the page. Undefined until it is known, null for strangers. */
export const me = signal<Session | null | undefined>(undefined);

export function may(needed: AccessRole): boolean {
  return me.value != null && ROLES.indexOf(me.value.role) >= ROLES.indexOf(needed);
}

/** Uses the code in the address, if there is one, and removes it from there. */
export async function findMe(): Promise<string | undefined> {
  const code = new URLSearchParams(location.hash.slice(1)).get('code');
  if (code === null) return lookUp();
  history.replaceState(null, '', location.pathname + location.search);
  return (await signIn({ code })) ?? (me.value === undefined ? lookUp() : undefined);
}

async function lookUp(): Promise<undefined> {
  try {
    me.value = await send<Session>('GET', PATH);
  } catch (error) {
    if (error instanceof Refusal && error.status === 401) me.value = null;
    else setTimeout(lookUp, 1_000);
  }
}

/** Returns the problem, if there is one. */
export async function signIn(by: { readonly token: string } | { readonly code: string }): Promise<string | undefined> {
  try {
    me.value = await send<Session>('POST', SCOPED_PATH, by);
    return undefined;
  } catch (error) {
    await lookUp();
    return error instanceof Refusal ? `${error.message}. ${error.fix}` : String(error);
  }
}

export async function signOut(): Promise<void> {
  await send('DELETE', SCOPED_PATH);
  await lookUp();
}
