import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { JobName } from '#roles/ports/runs/jobs.ts';
import type { KubeClient } from './client.ts';
import { hasKubeStatus } from './cluster-errors.ts';
import { EDITOR_PORT, editorSecretName } from './editor-manifest.ts';

const ServiceSchema = z.object({ spec: z.object({ clusterIP: z.string() }) });
const SecretSchema = z.object({ data: z.object({ password: z.base64() }) });

/** The editor starts with its agent and needs a few seconds until it accepts connections. */
const START_DEADLINE_MS = 10_000;
const RETRY_MS = 250;

const EDITOR_DISABLED_FIX =
  'Set jobs.editor.enabled to "on" for every orchestrator of the cluster. Only runs that start afterwards have an editor.';
const EDITOR_UNREACHABLE_FIX =
  'Try again in a moment. If the error persists, check `kubectl logs` for the container `editor`. Nodes outside the cluster cannot reach editors.';

/** Connects this node to the editor sidecars of agents through their Services. */
export class KubeEditors {
  readonly #client: KubeClient;

  constructor({ client }: { readonly client: KubeClient }) {
    this.#client = client;
  }

  /**
   * Opens a connection to the editor of a job and returns it with the editor's password.
   * @throws MeshError `editor-missing`, `editor-unreachable`, `cluster-refused`, `cluster-unavailable`
   */
  async open(job: JobName): Promise<{ readonly password: string; readonly stream: Socket }> {
    const [service, secret] = await Promise.all([
      this.#read('services', job, job),
      this.#read('secrets', editorSecretName(job), job),
    ]);
    const { clusterIP } = ServiceSchema.parse(service).spec;
    const { password } = SecretSchema.parse(secret).data;
    return { password: Buffer.from(password, 'base64').toString(), stream: await connectWithRetry(clusterIP, job) };
  }

  async #read(resource: 'services' | 'secrets', name: string, job: JobName): Promise<unknown> {
    try {
      return await this.#client.read({ resource, name });
    } catch (error) {
      if (!hasKubeStatus(error, 404)) throw error;
      throw new MeshError('editor-missing', {
        job,
        problem: 'the job was started without an editor',
        fix: EDITOR_DISABLED_FIX,
      });
    }
  }
}

async function connectWithRetry(host: string, job: JobName): Promise<Socket> {
  for (const signal = AbortSignal.timeout(START_DEADLINE_MS); ;) {
    const socket = connect({ host, port: EDITOR_PORT, allowHalfOpen: true, noDelay: true });
    try {
      await once(socket, 'connect', { signal });
      // A pipe reports errors to its caller; before one is attached, an unhandled error would end the process.
      return socket.on('error', () => undefined);
    } catch (error) {
      socket.destroy();
      if (signal.aborted) {
        throw new MeshError(
          'editor-unreachable',
          { job, problem: 'the connection timed out', fix: EDITOR_UNREACHABLE_FIX },
          { cause: error },
        );
      }
      await delay(RETRY_MS);
    }
  }
}
