import { SOURCES } from '../../protocols/names.ts';
import type { Config } from '../config/config.ts';
import type { Secret } from '../config/secret.ts';
import { processNetwork, proxySecrets } from '../network/settings.ts';

/** Returns every secret of the configuration and the environment: none may appear in what agents read or write. */
export function secretsOf(config: Config): readonly string[] {
  const { secret } = config.mesh;
  const configured = [...(secret ? [secret] : []), ...changingSecrets(config)].map((each) => each.reveal());
  return [...configured, ...proxySecrets(processNetwork())];
}

/** Returns the secrets that may change while the node runs. That of the mesh may not: its links depend on it. */
export function changingSecrets(config: Config): readonly Secret[] {
  const { model, overlay, embeddings, discord, github, ingest } = config;
  const secrets = [
    overlay.apiKey,
    model.apiKey,
    ...model.providers.map(({ apiKey }) => apiKey),
    embeddings.apiKey,
    discord.token,
    github.token,
    github.app?.privateKey,
    ...SOURCES.flatMap((source) => ingest[source].secrets),
  ];
  return secrets.filter((secret) => secret !== undefined);
}
