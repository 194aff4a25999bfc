import { asObject, parseJson } from '#lib/json.ts';
import type { CredentialSource, Credentials } from '../connection/access.ts';
import { CredentialPlugin } from './credential-plugin.ts';
import { type Cluster, fieldError, parseUser, type User } from './entries.ts';
import { followFile, followPem, type ReadField } from './field-files.ts';
import { findEntry, readKubeconfig } from './files.ts';

export const ANONYMOUS: CredentialSource = { get: async () => ({}) };

/** @throws MeshError `cluster-unknown` */
export function createCredentialSource(user: User, cluster: Cluster): CredentialSource {
  const readAuthorization = followAuthorization(user);
  const readCertificate = followCertificate(user);
  // As in kubectl, a plugin runs only for a user without other credentials.
  if (user.exec && !readAuthorization && !readCertificate) return new CredentialPlugin(user.exec, user.entry, cluster);
  return { get: async () => ({ authorization: readAuthorization?.(), certificate: readCertificate?.() }) };
}

function followAuthorization(user: User): ReadField | undefined {
  const readToken = followToken(user);
  if (readToken !== undefined) return () => `Bearer ${readToken()}`;
  const { username, password = '' } = user;
  if (username === undefined) return undefined;
  return () => `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

function followToken(user: User): ReadField | undefined {
  const { entry, token, tokenFile, 'auth-provider': provider } = user;
  try {
    if (tokenFile !== undefined) return followFile(entry, 'tokenFile', tokenFile);
  } catch (error) {
    // kubectl prefers the file, and falls back to the token beside it.
    if (token === undefined) throw error;
  }
  if (token !== undefined) return () => token.trim();
  if (!provider) return undefined;
  if (provider.name === 'oidc') return followIdToken(user);
  const fix =
    'Use a credential plugin (`exec`), such as gke-gcloud-auth-plugin or kubelogin. Or run `kubectl proxy`, and use its URL as the server.';
  throw fieldError(entry, 'auth-provider', `is ${provider.name}, but only oidc is supported`, fix);
}

/** The token is never refreshed here: a refresh token often works only once, and the kubeconfig belongs to kubectl. */
function followIdToken({ entry, 'auth-provider': provider }: User): ReadField {
  let token = provider?.config?.['id-token'];
  return () => {
    if (token !== undefined && !hasExpired(token)) return token;
    const saved = findEntry(readKubeconfig([entry.file]), 'user', entry.name);
    token = saved && parseUser(saved)['auth-provider']?.config?.['id-token'];
    if (token !== undefined && !hasExpired(token)) return token;
    const fix = 'Run `kubectl get pods` with this context, which renews the token and saves it.';
    throw fieldError(entry, 'auth-provider.config.id-token', token === undefined ? 'is missing' : 'has expired', fix);
  };
}

function hasExpired(jwt: string): boolean {
  const { exp } = asObject(parseJson(Buffer.from(jwt.split('.')[1] ?? '', 'base64url').toString()));
  return typeof exp === 'number' && exp * 1_000 <= Date.now();
}

function followCertificate(user: User): (() => Credentials['certificate']) | undefined {
  const readCert = followPem(user, 'client-certificate');
  if (readCert === undefined) return undefined;
  const readKey = followPem(user, 'client-key');
  if (readKey === undefined) throw fieldError(user.entry, 'client-key', 'is missing, and the certificate requires it');
  return () => ({ cert: readCert(), key: readKey() });
}
