import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { waitFor } from '../support/wait-for.ts';
import { kubectl } from './kubectl.ts';
import { NODE_IMAGE } from './own-images.ts';

/** Any Kubernetes object. */
export type Manifest = Readonly<Record<string, unknown>>;

/** Time limit for scheduling, starting and running a pod on a busy machine. */
const POD_DEADLINE_MS = 90_000;

/** Runs `body` with a new namespace. Its pods are subject to the same restrictions as those of runs. */
export async function inNamespace(body: (namespace: Namespace) => Promise<void>): Promise<void> {
  const namespace = await openNamespace();
  try {
    await body(namespace);
  } finally {
    await namespace.close();
  }
}

/** Opens a namespace for several tests; the caller must close it. */
export async function openNamespace(): Promise<Namespace> {
  const namespace = new Namespace(`test-${randomBytes(4).toString('hex')}`);
  await kubectl(['create', 'namespace', namespace.name]);
  await kubectl(['label', 'namespace', namespace.name, 'pod-security.kubernetes.io/enforce=restricted']);
  await waitFor('the service account that pods need', () => namespace.kubectl('get', 'serviceaccount', 'default'));
  return namespace;
}

export class Namespace {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  async close(): Promise<void> {
    await kubectl(['delete', 'namespace', this.name, '--wait=false']);
  }

  kubectl(...args: string[]): Promise<string> {
    return kubectl(['--namespace', this.name, ...args]);
  }

  async apply(manifest: Manifest): Promise<void> {
    await kubectl(['--namespace', this.name, 'apply', '--filename', '-'], { input: JSON.stringify(manifest) });
  }

  /** Runs a Node script in a Job, and returns its output. */
  async runJob(name: string, script: string): Promise<string> {
    const template = {
      metadata: { labels: { app: name } },
      spec: { ...harmlessPod(script), restartPolicy: 'Never' },
    };
    await this.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec: { backoffLimit: 0, template } });
    const end = await this.#endOf(`job/${name}`);
    const output = await this.kubectl('logs', `job/${name}`);
    assert.equal(end, 'Complete', output);
    return output;
  }

  /**
   * Starts a pod that answers every request with a word, and a Service of the same name.
   * @param listening ports of the pod; the Service leads to the first
   * @returns the address of the pod
   */
  async serve(name: string, word: string, listening: readonly [number, ...number[]] = [8080]): Promise<string> {
    const script = `const { createServer } = await import('node:http');
      for (const port of ${JSON.stringify(listening)}) createServer((_, answer) => answer.end(${JSON.stringify(word)})).listen(port);`;
    const labels = { app: name };
    const [targetPort] = listening;
    const spec = harmlessPod(script, { readinessProbe: { httpGet: { port: targetPort }, periodSeconds: 1 } });
    await this.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels }, spec });
    const ports = [{ port: 80, targetPort }];
    await this.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports } });
    await this.kubectl('wait', '--for=condition=Ready', `pod/${name}`, `--timeout=${POD_DEADLINE_MS}ms`);
    return await this.kubectl('get', 'pod', name, '--output=jsonpath={.status.podIP}');
  }

  async #endOf(job: string): Promise<string> {
    const ended = new AbortController();
    const until = async (condition: string) => {
      const args = ['wait', `--for=condition=${condition}`, job, `--timeout=${POD_DEADLINE_MS}ms`];
      await kubectl(['--namespace', this.name, ...args], { signal: ended.signal });
      return condition;
    };
    try {
      return await Promise.any([until('Complete'), until('Failed')]);
    } finally {
      ended.abort();
    }
  }
}

/**
 * Returns a pod that meets the `restricted` policy and has a read-only root file system.
 * @param container additional fields of the container
 */
export function harmlessPod(script: string, container: Manifest = {}): Manifest {
  return {
    automountServiceAccountToken: false,
    // As process 1, Node ignores SIGTERM.
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [
      {
        name: 'node',
        image: NODE_IMAGE,
        imagePullPolicy: 'Never',
        args: ['--input-type=module', '--eval', script],
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ['ALL'] },
        },
        ...container,
      },
    ],
  };
}
