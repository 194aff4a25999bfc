import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { parse, parseAllDocuments } from 'yaml';
import type { EventLine } from '../../protocols/api/operator.ts';
import { daemonImage } from '../../scripts/build/images/daemon-image.ts';
import type { Webhook } from '../support/github.ts';
import { type Sender, startSender } from '../support/sender.ts';
import { waitFor } from '../support/wait-for.ts';
import { type Deployment, type NamespaceName, openDeployment } from './deployment.ts';
import { kubectl } from './kubectl.ts';
import { giveImage } from './own-images.ts';

interface Workload {
  readonly namespace: NamespaceName;
  readonly name: string;
}

export interface DaemonPodsOptions {
  /** Generals to deploy, in addition to aggregators and orchestrators. */
  readonly generals: readonly string[];
  /** Merged into the configuration that deploy/talos gives to all nodes. */
  readonly config: object;
  /** By namespace, name and key, in addition to those that every node has. */
  readonly secrets?: Partial<Record<NamespaceName, Readonly<Record<string, Readonly<Record<string, string>>>>>>;
}

const AGGREGATOR: Workload = { namespace: 'ops', name: 'gitlens-aggregator' };
export const ORCHESTRATOR: Workload = { namespace: 'ops', name: 'mindos-orchestrator' };
/** Secret by which nodes recognise each other. */
export const SECRET = 's'.repeat(32);

/** Time limit for images, volumes and a start of Node on a busy machine. */
const READY = '--timeout=240s';

/** Notices a start sooner, and tolerates failures for as long as the shipped probe. */
const QUICK_READINESS = { initialDelaySeconds: 0, periodSeconds: 2, failureThreshold: 15 };

/** The workloads of deploy/talos, with two Pods each, in separate namespaces. */
export class DaemonPods {
  /** Secret of the webhook. */
  readonly secret = 'what GitHub signs with';
  readonly workloads: readonly Workload[];
  readonly #deployment: Deployment;

  private constructor(generals: readonly string[], deployment: Deployment) {
    const workers = generals.map((name) => ({ namespace: 'agents', name }) as const);
    this.workloads = [AGGREGATOR, ORCHESTRATOR, ...workers];
    this.#deployment = deployment;
  }

  /** Resolves when the Pods are ready. */
  static async start(options: DaemonPodsOptions): Promise<DaemonPods> {
    await giveDaemonImage();
    const pods = new DaemonPods(options.generals, await openDeployment());
    try {
      await pods.#makeSecrets(options.secrets);
      await pods.#apply(options.config);
      for (const workload of pods.workloads) await pods.rolledOut(workload);
    } catch (error) {
      await pods.stop();
      throw error;
    }
    return pods;
  }

  stop(): Promise<void> {
    return this.#deployment.remove();
  }

  kubectl(namespace: NamespaceName, ...args: string[]): Promise<string> {
    return kubectl(['--namespace', this.#deployment.own(namespace), ...args]);
  }

  async rolledOut({ namespace, name }: Workload): Promise<void> {
    await this.kubectl(namespace, 'rollout', 'status', `deployment/${name}`, READY);
  }

  async restart(workload: Workload): Promise<void> {
    await this.kubectl(workload.namespace, 'rollout', 'restart', `deployment/${workload.name}`);
    await this.rolledOut(workload);
  }

  async scale(workload: Workload, replicas: number): Promise<void> {
    await this.kubectl(workload.namespace, 'scale', `deployment/${workload.name}`, `--replicas=${replicas}`);
    await this.rolledOut(workload);
  }

  /** Returns the URL for webhooks: that of the Service, not of a Pod. */
  async ingestUrl(): Promise<string> {
    const address = await this.kubectl('ops', 'get', 'service', AGGREGATOR.name, '--output=jsonpath={.spec.clusterIP}');
    return `http://${address}:8086`;
  }

  /** Sends events until stopped, slowly enough for `allDone` to find them all in one list. */
  async send(webhooks: readonly Webhook[]): Promise<Sender> {
    return startSender({ url: await this.ingestUrl(), secret: this.secret, webhooks, pauseMs: 250 });
  }

  /** Runs a command at an orchestrator, as people do. */
  mindmesh(...args: string[]): Promise<string> {
    return this.kubectl('ops', 'exec', `deployment/${ORCHESTRATOR.name}`, '--', 'mindmesh', ...args);
  }

  /** Forwards a port of an orchestrator to this machine, as people do. */
  async forward(port: number): Promise<{ readonly url: string; end(): void }> {
    const of = ['--namespace', this.#deployment.own('ops'), `deployment/${ORCHESTRATOR.name}`];
    const forward = spawn('kubectl', ['port-forward', ...of, `:${port}`], { stdio: ['ignore', 'pipe', 'inherit'] });
    const [said] = await Promise.race([once(forward.stdout, 'data'), once(forward, 'close')]);
    const [, own] = /127\.0\.0\.1:(\d+) ->/.exec(String(said)) ?? assert.fail(`port-forward: ${said}`);
    return { url: `http://127.0.0.1:${own}`, end: () => void forward.kill() };
  }

  /** Allows runs to reach a git server inside the cluster, which needs its own rule. */
  async letRunsReach(address: string): Promise<void> {
    const policy = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'git', namespace: this.#deployment.own('claude-jobs') },
      spec: { podSelector: {}, policyTypes: ['Egress'], egress: [{ to: [{ ipBlock: { cidr: `${address}/32` } }] }] },
    };
    await kubectl(['apply', '--filename', '-'], { input: JSON.stringify(policy) });
  }

  /** Resolves when all of these deliveries have been processed to their end. */
  async allDone(deliveries: readonly string[]): Promise<void> {
    const look = async () => {
      const lines: EventLine[] = JSON.parse(await this.mindmesh('events', '--limit', '1000', '--output', 'json'));
      const done = new Set(lines.filter(({ state }) => state === 'done').map(({ eventId }) => String(eventId)));
      return deliveries.every((delivery) => done.has(`github:${delivery}`));
    };
    await waitFor('everything that was answered 202 is done', look, 180_000);
  }

  async #makeSecrets(more: DaemonPodsOptions['secrets'] = {}): Promise<void> {
    const common = { mindmesh: { secret: SECRET } };
    const all = {
      ...more,
      ops: { ...common, ...more.ops, github: { ...more.ops?.github, 'webhook-secret': this.secret } },
      agents: { ...common, ...more.agents },
    };
    for (const [namespace, secrets] of Object.entries(all) as [NamespaceName, Record<string, object>][]) {
      for (const [name, keys] of Object.entries(secrets)) {
        const literals = Object.entries(keys).map(([key, value]) => `--from-literal=${key}=${value}`);
        await this.kubectl(namespace, 'create', 'secret', 'generic', name, ...literals);
      }
    }
  }

  async #apply(config: object): Promise<void> {
    const objects = parseAllDocuments(this.#deployment.manifests).map((document) => document.toJS());
    const wanted = objects.filter(({ kind, metadata }) => {
      // The test sets the number of Pods, and the namespaces already exist.
      if (kind === 'HorizontalPodAutoscaler' || kind === 'Namespace') return false;
      return kind !== 'Deployment' || this.workloads.some(({ name }) => name === metadata.name);
    });
    for (const object of wanted) {
      if (object.kind === 'Deployment') {
        object.spec.replicas = 2;
        Object.assign(object.spec.template.spec.containers[0].readinessProbe, QUICK_READINESS);
      }
      if (object.kind === 'ConfigMap') object.data['mindmesh.yaml'] = withMore(object.data['mindmesh.yaml'], config);
    }
    const list = { apiVersion: 'v1', kind: 'List', items: wanted };
    await kubectl(['apply', '--filename', '-'], { input: JSON.stringify(list) });
  }
}

/** Merges the configuration by section, so that keys which are not mentioned remain unchanged. */
function withMore(yaml: string, config: object): string {
  const sections: Record<string, unknown> = parse(yaml);
  for (const [name, more] of Object.entries(config)) {
    sections[name] = Array.isArray(more) ? more : { ...(sections[name] ?? {}), ...more };
  }
  return JSON.stringify(sections);
}

export async function giveDaemonImage(): Promise<void> {
  giveImage(await daemonImage());
}
