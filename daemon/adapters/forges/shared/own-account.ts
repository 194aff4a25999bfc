import type { RestApi } from './rest.ts';

/** The API and identity that an effect needs to recognise its own earlier writes. */
export interface OwnAccount {
  readonly api: RestApi;
  /** Returns the login. @throws MeshError if the forge does not reveal it */
  readonly self: () => Promise<string>;
}

/** Whether two logins name one account. An unknown login matches none: anybody can copy a marker. */
export function isSameLogin(login: string | undefined, other: string | undefined): boolean {
  return login !== undefined && login.toLowerCase() === other?.toLowerCase();
}
