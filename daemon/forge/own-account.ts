import type { RestApi } from './rest.ts';

/** The API and identity that an effect needs to recognise its own earlier writes. */
export interface OwnAccount {
  readonly api: RestApi;
  /** Returns the login; undefined if the forge does not reveal it. */
  readonly self: () => Promise<string | undefined>;
}

/**
 * Whether the login is our own. If our own login is unknown, every marker counts as ours: no one else knows the key
 * before it is written.
 */
export function isSameLogin(login: string | undefined, self: string | undefined): boolean {
  return self === undefined || login?.toLowerCase() === self.toLowerCase();
}
