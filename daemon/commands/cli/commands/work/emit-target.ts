import { toConnectableHost } from '#lib/connectable-host.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import type { Config } from '../../../../node/config/config.ts';
import { REAL_FILE_SYSTEM } from '../../../../node/config/files.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { readSecret, readSecretFile } from '../../../../node/config/read-secret.ts';
import type { Secret } from '../../../../node/config/secret.ts';
import { type Args, getString, usageError } from '../../args.ts';
import { readDevPointer } from '../../client/dev-pointer.ts';
import { type CliEnvironment, findServiceConfig, hasConfiguration } from '../../client/service.ts';
import { loadCliConfig } from '../../config-flags.ts';

export interface WebhookTarget {
  readonly url: string;
  readonly secret: Secret;
}

/**
 * Returns where to send a payload and the secret to sign it with. Without options, both come from the node that other
 * commands use in this directory (`findSocket`): the configured one, the dev mesh, or this machine's service.
 * @throws MeshError `usage`, `daemon-down` if only the running node knows its port
 */
export async function resolveWebhookTarget(args: Args, terminal: CliEnvironment): Promise<WebhookTarget> {
  const secret = await readSecretOption(args, terminal);
  const url = getString(args, 'url');
  if (url !== undefined && secret !== undefined) return { url, secret };
  const wantsDev = getString(args, 'node') !== undefined;
  const dev =
    wantsDev || !(await hasConfiguration(args, terminal)) ? (await readDevPointer(terminal.env))?.webhook : undefined;
  if (dev !== undefined) {
    return {
      url: url ?? dev.url,
      secret: secret ?? (await readSecretFile('webhook secret', dev.secretFile, REAL_FILE_SYSTEM)),
    };
  }
  if (wantsDev) throw usageError('--node selects a node of `mindmesh dev`, which is not running');
  const service = await findServiceConfig(args, terminal).catch((error: unknown) => {
    // A caller who has the secret needs no access to the service's files: the default URL may be right.
    if (secret === undefined) throw error;
    return undefined;
  });
  const { config } = await loadCliConfig({ ...args, ...omitUndefined({ config: service }) }, terminal);
  const configured = secret ?? config.ingest.github.secrets[0];
  if (configured === undefined) {
    throw usageError('no webhook secret to sign the payload with: pass --secret-file FILE or --secret-env NAME');
  }
  return { url: url ?? `${await resolveAggregatorUrl(config)}${config.ingest.github.path}`, secret: configured };
}

/** The running node knows best where it listens: it may have been started with a flag, or with port 0. */
async function resolveAggregatorUrl({ http, node }: Config): Promise<string> {
  const { port } = http.aggregator;
  const { OperatorClient } = await import('../../client/client.ts');
  // A caller who has the secret needs no access to the node's socket.
  const status = await ignoreError(new OperatorClient(node.socket).status(), () => port !== 0);
  const url = status?.http.aggregator;
  if (url !== undefined && URL.canParse(url)) return url.replace(/\/$/, '');
  if (port !== 0) return `http://${toConnectableHost(http.host)}:${port}`;
  throw usageError(`the node at ${node.socket} does not accept webhooks: select another node with --url`);
}

async function readSecretOption(args: Args, { env, cwd }: CliEnvironment): Promise<Secret | undefined> {
  const [file, variable] = [getString(args, 'secret-file'), getString(args, 'secret-env')];
  if (file !== undefined && variable !== undefined) {
    throw usageError('use --secret-file or --secret-env, not both');
  }
  if (file !== undefined) return readSecretFile('webhook secret', resolveArgPath(file, { cwd, env }), REAL_FILE_SYSTEM);
  if (variable === undefined) return undefined;
  return readSecret('webhook secret', { env: variable }, { cwd, env }, { files: REAL_FILE_SYSTEM });
}
