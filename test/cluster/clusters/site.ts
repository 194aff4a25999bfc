import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import type { Cluster } from '../../../scripts/rigs/cluster/cluster.ts';
import { commandInside, environmentOf } from '../../../scripts/rigs/cluster/inside.ts';
import type { Toolbox } from '../../../scripts/rigs/cluster/toolbox.ts';
import { PRELUDE } from '../installs/operator.ts';

interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const LOADED_DAEMON = `docker.io/library/${DAEMON_IMAGE}`;

const DESCRIBE = `kubectl get pods --all-namespaces
for namespace in mindmesh mindmesh-agents; do
  kubectl logs -n $namespace -l app.kubernetes.io/part-of=mindmesh --all-containers --ignore-errors --prefix --tail=25
done`;

/** The terminal of a person who administers one cluster, and reaches no other. */
export class Site {
  readonly cluster: Cluster;
  readonly #toolbox: Toolbox;
  readonly #cwd: string;
  readonly #pod: string;

  /** @param pod kubectl's arguments for the Pod in which `mindmesh` runs */
  constructor(cluster: Cluster, toolbox: Toolbox, cwd: string, pod: string) {
    this.cluster = cluster;
    this.#toolbox = toolbox;
    this.#cwd = cwd;
    this.#pod = pod;
  }

  /** Runs commands in a shell, whatever their exit code. */
  async attempt(commands: string, input = ''): Promise<Outcome> {
    const [nsenter = '', ...args] = commandInside(this.cluster, ['bash', '-ec', `${PRELUDE}\n${commands}`]);
    const env = { ...process.env, ...environmentOf(this.cluster, this.#toolbox) };
    const child = spawn(nsenter, args, { cwd: this.#cwd, env });
    // The commands may end before they read their input; the exit code says enough.
    child.stdin.on('error', () => {}).end(input);
    const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    return { code, stdout, stderr };
  }

  /** Returns the standard output. @throws AssertionError with the Pods and their logs if a command fails */
  async type(commands: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(commands, input);
    if (code === 0) return stdout;
    assert.fail(`${commands} exited with ${code}:\n${stdout}${stderr}\n${(await this.attempt(DESCRIBE)).stdout}`);
  }

  /** Returns the command that runs another in the Pod of the node. */
  inPod(command: string): string {
    return `kubectl exec --stdin ${this.#pod} -- ${command}`;
  }

  /** Runs a command of `mindmesh` in the Pod of the node, and parses its output. */
  async mindmesh<T>(command: string): Promise<T> {
    const { code, stdout, stderr } = await this.attempt(this.inPod(`mindmesh ${command} --output=json`));
    assert.equal(code, 0, `mindmesh ${command}: ${stdout}${stderr}`);
    return JSON.parse(stdout);
  }

  readPod(path: string): Promise<string> {
    return this.type(`kubectl get pod ${this.#pod} --output='jsonpath={${path}}'`);
  }

  /** Deletes the Pod of the node, and waits until its successor is ready. */
  async replacePod(): Promise<void> {
    await this.type(`kubectl delete pod ${this.#pod}
      kubectl wait --for=create --timeout=1m pod ${this.#pod}
      kubectl wait --for=condition=Ready --timeout=3m pod ${this.#pod}`);
  }

  /**
   * @param names more names for the image, as if it had been pulled from there
   * @param loaded its name in the archive
   */
  async loadImage(archive: string, names: readonly string[] = [], loaded = LOADED_DAEMON): Promise<void> {
    const tag = (name: string) => `\${CLUSTER_LOAD_IMAGE% import*} tag --force ${loaded} ${name}`;
    await this.type([`$CLUSTER_LOAD_IMAGE ${archive}`, ...names.map(tag)].join('\n'));
  }
}
