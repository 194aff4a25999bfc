import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { createOrg, type OrgKeys } from '../../daemon/adapters/credentials/org-folder.ts';
import { waitFor } from '../support/wait-for.ts';
import { giveDaemonImage, SECRET } from './daemon-pods.ts';
import { type Deployment, openDeployment } from './deployment.ts';
import { kubectl } from './kubectl.ts';
import { type Namespace, openNamespace } from './namespace.ts';

/** For several starts of Node on a busy machine. */
const START_MS = 240_000;
const GENERAL = 'security-general';

interface Workload {
  readonly namespace: string;
  readonly name: string;
}

/** The parts of a Deployment that a test changes. */
interface DeploymentManifest {
  readonly metadata: object;
  readonly spec: {
    replicas?: number;
    readonly selector: { readonly matchLabels: Record<string, string> };
    readonly template: {
      readonly metadata: { readonly labels: Record<string, string> };
      readonly spec: { serviceAccountName: string; readonly volumes: readonly Volume[] };
    };
  };
}

interface Volume {
  readonly name: string;
  readonly projected?: { readonly sources: readonly { readonly serviceAccountToken?: { audience: string } }[] };
}

interface PodList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly status: { readonly podIP: string };
  }[];
}

/** Two orchestrators with the issuing key of one org, and a general, as deploy/orgs has them. */
export class OrgPods {
  readonly keys: OrgKeys;
  readonly #deployment: Deployment;
  readonly #elsewhere: Namespace;
  readonly #folder: string;

  private constructor(keys: OrgKeys, parts: { deployment: Deployment; elsewhere: Namespace; folder: string }) {
    this.keys = keys;
    this.#deployment = parts.deployment;
    this.#elsewhere = parts.elsewhere;
    this.#folder = parts.folder;
  }

  static async start(): Promise<OrgPods> {
    await giveDaemonImage();
    const folder = await mkdtemp(join(tmpdir(), 'mindmesh-org-'));
    const keys = await createOrg(folder, { org: 'acme', network: 'mindmesh' }, Date.now() / 1_000);
    const [deployment, elsewhere] = [await openDeployment('orgs'), await openNamespace()];
    const pods = new OrgPods(keys, { deployment, elsewhere, folder });
    try {
      await pods.#prepare();
      await pods.#apply();
    } catch (error) {
      await pods.stop();
      throw error;
    }
    return pods;
  }

  get orchestrator(): Workload {
    return { namespace: this.#deployment.own('ops'), name: 'mindos-orchestrator' };
  }

  get general(): Workload {
    return { namespace: this.#deployment.own('agents'), name: GENERAL };
  }

  /** The same general with a token for another service. */
  get otherAudience(): Workload {
    return { ...this.general, name: 'other-audience' };
  }

  /** The same general in a namespace that the issuer does not list. */
  get elsewhere(): Workload {
    return { namespace: this.#elsewhere.name, name: GENERAL };
  }

  async stop(): Promise<void> {
    await Promise.all([this.#deployment.remove(), this.#elsewhere.close()]);
    await rm(this.#folder, { recursive: true });
  }

  /** Returns the Pods of the orchestrators once all are ready. */
  async orchestrators(): Promise<readonly { readonly name: string; readonly address: string }[]> {
    const { namespace, name } = this.orchestrator;
    await kubectl(['--namespace', namespace, 'rollout', 'status', `deployment/${name}`, `--timeout=${START_MS}ms`]);
    const pods = ['get', 'pods', `--selector=app=${name}`, '--output=json'];
    const { items }: PodList = JSON.parse(await kubectl(['--namespace', namespace, ...pods]));
    return items.map(({ metadata, status }) => ({ name: metadata.name, address: status.podIP }));
  }

  /** Resolves once the logs of the workload match. */
  async logged({ namespace, name }: Workload, text: RegExp): Promise<string> {
    const logs = ['--namespace', namespace, 'logs', `deployment/${name}`, '--tail=-1'];
    return waitFor(`${text} in the log of ${name}`, async () => text.exec(await kubectl(logs))?.[0], START_MS);
  }

  /** What docs/organisations.md has people create. */
  async #prepare(): Promise<void> {
    const { issuerFile, org, key } = this.keys;
    const { namespace: ops } = this.orchestrator;
    await kubectl(['create', 'secret', 'generic', 'mindmesh-issuer', '-n', ops, `--from-file=${issuerFile}`]);
    for (const namespace of [ops, this.general.namespace, this.#elsewhere.name]) {
      await kubectl(['create', 'secret', 'generic', 'mindmesh', '-n', namespace, `--from-literal=secret=${SECRET}`]);
      const names = [`--from-literal=name=${org}`, `--from-literal=keys=${key}`];
      await kubectl(['create', 'configmap', 'mindmesh-org', '-n', namespace, ...names]);
    }
  }

  async #apply(): Promise<void> {
    const objects = parseAllDocuments(this.#deployment.manifests).map((document) => document.toJS());
    const find = (kind: string, { namespace, name }: Workload) =>
      objects.find(
        (object) => object.kind === kind && object.metadata.name === name && object.metadata.namespace === namespace,
      );
    const orchestrator: DeploymentManifest = find('Deployment', this.orchestrator);
    orchestrator.spec.replicas = 2;
    const general: DeploymentManifest = find('Deployment', this.general);
    general.spec.replicas = 1;
    const otherAudience = renamed(general, this.otherAudience);
    for (const { projected } of otherAudience.spec.template.spec.volumes) {
      for (const { serviceAccountToken } of projected?.sources ?? []) {
        if (serviceAccountToken !== undefined) serviceAccountToken.audience = 'vault';
      }
    }
    const elsewhere = renamed(general, this.elsewhere);
    elsewhere.spec.template.spec.serviceAccountName = 'default';
    // The Pods that the issuer refuses have only the secret, which would prevent every invite.
    find('ConfigMap', { ...this.orchestrator, name: 'mindmesh' }).data['mindmesh.yaml'] +=
      '\norg: { requireCredentials: false }\n';
    const config = { ...this.elsewhere, name: 'mindmesh' };
    const items = [
      ...objects.filter(({ kind }) => !['Deployment', 'HorizontalPodAutoscaler', 'Namespace'].includes(kind)),
      { ...find('ConfigMap', { ...this.general, name: config.name }), metadata: config },
      ...[orchestrator, general, otherAudience, elsewhere],
    ];
    const list = { apiVersion: 'v1', kind: 'List', items };
    await kubectl(['apply', '--filename', '-'], { input: JSON.stringify(list) });
  }
}

/** Returns a copy whose Pods have a label of their own. */
function renamed(manifest: DeploymentManifest, { namespace, name }: Workload): DeploymentManifest {
  const copy = structuredClone(manifest);
  Object.assign(copy.metadata, { namespace, name });
  copy.spec.selector.matchLabels.type = name;
  copy.spec.template.metadata.labels.type = name;
  return copy;
}
