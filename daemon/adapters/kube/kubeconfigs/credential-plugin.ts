import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as z from 'zod';
import { asObject, parseJson } from '#lib/json.ts';
import { readBounded } from '#lib/read-bounded.ts';
import { SingleFlight } from '#lib/single-flight.ts';
import { errorMessage } from '#protocols/errors.ts';
import { deadlineSignal } from '../../network/timers.ts';
import type { CredentialSource, Credentials } from '../connection/access.ts';
import { type Cluster, fieldError, type Plugin, resolveEntryPath } from './entries.ts';
import { followPem } from './field-files.ts';
import type { Entry } from './files.ts';

// https://kubernetes.io/docs/reference/config-api/client-authentication.v1/

/** A watch has no deadline, and all later requests would wait with it for a plugin that hangs. */
const TIMEOUT_MS = 60_000;
const MAX_OUTPUT_BYTES = 2 ** 20;
const MAX_ERROR_CHARS = 2_000;
/** The extension of a cluster that holds its settings for plugins. */
const EXTENSION = 'client.authentication.k8s.io/exec';

const OutputSchema = z.object({
  status: z.object({
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.string().nullish(),
  }),
});

/** Runs the `exec` of a user, and keeps its credentials until they expire or the server rejects them. */
export class CredentialPlugin implements CredentialSource {
  readonly #plugin: Plugin;
  readonly #user: Entry;
  readonly #cluster: Cluster;
  /** Concurrent requests share one process, which is stopped when the last of them is cancelled. */
  readonly #runs = new SingleFlight<Credentials>();
  #cached: { readonly credentials: Credentials; readonly expiresAt: number } | undefined;

  constructor(plugin: Plugin, user: Entry, cluster: Cluster) {
    this.#plugin = plugin;
    this.#user = user;
    this.#cluster = cluster;
  }

  async get(signal: AbortSignal): Promise<Credentials> {
    if (this.#cached !== undefined && Date.now() < this.#cached.expiresAt) return this.#cached.credentials;
    return await this.#runs.run('', (cancel) => this.#renew(cancel), signal);
  }

  forget(credentials: Credentials): void {
    if (this.#cached?.credentials === credentials) this.#cached = undefined;
  }

  async #renew(cancel: AbortSignal): Promise<Credentials> {
    const output = OutputSchema.safeParse(parseJson(await this.#run(cancel))).data;
    const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = output?.status ?? {};
    // The output is not quoted, because it may hold a credential.
    if (!token && !(cert && key)) throw this.#error('printed no ExecCredential with a token, or a certificate and key');
    const credentials = {
      authorization: token ? `Bearer ${token}` : undefined,
      certificate: cert && key ? { cert, key } : undefined,
    };
    this.#cached = { credentials, expiresAt: Date.parse(expirationTimestamp ?? '') || Number.POSITIVE_INFINITY };
    return credentials;
  }

  async #run(cancel: AbortSignal): Promise<string> {
    const { command, args, env, interactiveMode } = this.#plugin;
    const signal = deadlineSignal(TIMEOUT_MS, cancel);
    const child = spawn(command.includes('/') ? resolveEntryPath(this.#user, command) : command, args, {
      env: {
        ...process.env,
        ...Object.fromEntries(env.map(({ name, value = '' }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify(this.#buildInput()),
      },
      stdio: ['ignore', 'pipe', 'pipe'],
      signal,
    });
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text) => (errors = `${errors}${text}`.slice(-MAX_ERROR_CHARS)));
    const closed = new Promise((resolve) => child.once('close', resolve));
    // Children of the plugin may hold the pipes open, and would keep a command from exiting.
    const release = () => {
      for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
      child.unref();
    };
    signal.addEventListener('abort', release);
    try {
      const [output, [code, killedBy]] = await Promise.all([
        readBounded(child.stdout, MAX_OUTPUT_BYTES),
        once(child, 'exit'),
      ]).catch((error: unknown) => Promise.reject(this.#explainAbort(error, signal)));
      if (code === 0) return String(output ?? '');
      await closed;
      const note = interactiveMode === 'Always' ? ' without the terminal that its interactiveMode requires' : '';
      const reason = errors.trim() || 'it gave no reason';
      throw this.#error(`${killedBy ? `was ended by ${killedBy}` : `exited with ${code}`}${note}: ${reason}`);
    } finally {
      signal.removeEventListener('abort', release);
      release();
    }
  }

  #buildInput(): object {
    const { apiVersion = 'client.authentication.k8s.io/v1', provideClusterInfo } = this.#plugin;
    const cluster = provideClusterInfo ? describeCluster(this.#cluster) : undefined;
    return { kind: 'ExecCredential', apiVersion, spec: { cluster, interactive: false } };
  }

  #explainAbort(error: unknown, signal: AbortSignal): Error {
    if (signal.aborted) return this.#error(`did not finish within ${TIMEOUT_MS / 1_000} s`);
    const { command, installHint } = this.#plugin;
    const { code } = asObject(error);
    // A search of PATH also ends with EACCES if the program is missing and this user may not read one of the directories.
    if (code === 'EACCES' && command.includes('/'))
      return fieldError(this.#user, 'exec.command', `is ${command}, which is not executable`);
    if (code !== 'ENOENT' && code !== 'EACCES') return this.#error(`cannot be started (${errorMessage(error)})`);
    const fix = installHint?.trim() || `Install the credential plugin ${command}, or correct PATH.`;
    return fieldError(this.#user, 'exec.command', `is ${command}, which is not installed`, fix);
  }

  /** Such a failure may be temporary, so the client reports the cluster as unavailable. */
  #error(problem: string): Error {
    return new Error(`the credential plugin ${this.#plugin.command} ${problem}`);
  }
}

function describeCluster(cluster: Cluster): object {
  const authority = followPem(cluster, 'certificate-authority')?.();
  return {
    server: cluster.server,
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'] || undefined,
    'certificate-authority-data': authority && Buffer.from(authority).toString('base64'),
    'proxy-url': cluster['proxy-url'],
    'disable-compression': cluster['disable-compression'] || undefined,
    config: cluster.extensions.find(({ name }) => name === EXTENSION)?.extension ?? null,
  };
}
