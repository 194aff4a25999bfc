import { SOURCES } from '#protocols/names.ts';
import { getProcessNetwork, listProxySecrets } from '../adapters/network/settings.ts';
import type { Config } from './config/config.ts';
import { listToolSecrets } from './config/node-tools.ts';
import type { Secret } from './config/secret.ts';

/** Returns every secret of the configuration and the environment: none may appear in what agents read or write. */
export function collectSecrets(config: Config): readonly string[] {
  const { secret } = config.mesh;
  const configured = [...(secret ? [secret] : []), ...listRotatableSecrets(config)].map((each) => each.reveal());
  return [...configured, ...listProxySecrets(getProcessNetwork())];
}

/** Returns the secrets that can be rotated at runtime. The mesh secret cannot, because connections depend on it. */
export function listRotatableSecrets(config: Config): readonly Secret[] {
  const { model, overlay, embeddings, discord, github, ingest } = config;
  const secrets = [
    overlay.apiKey,
    model.apiKey,
    ...model.providers.map(({ apiKey }) => apiKey),
    embeddings.apiKey,
    config.slack.token,
    config.slack.appToken,
    discord.token,
    ...listToolSecrets(config.tools),
    ...config.endpoints.map(({ token }) => token),
    github.token,
    github.app?.privateKey,
    config.gitea.token,
    ...SOURCES.flatMap((source) => ingest[source].secrets),
  ];
  return secrets.filter((secret) => secret !== undefined);
}
