import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { DEFAULT_MODELS } from '../../daemon/node/config/sections/model-defaults.ts';
import { GENERALS } from '../../protocols/generals.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import type { GitHubLab } from '../../test/support/github-lab/lab.ts';

export const NODE = 'node';

export interface ReviewNodeOptions {
  readonly dir: string;
  readonly modelUrl: string;
  /** Default: the models and the protocol that a node uses at OpenAI. */
  readonly modelName: string | undefined;
  /** Default: what the node knows or learns. */
  readonly contextTokens: number | undefined;
  /** Default: those of the default routes. */
  readonly generals: readonly string[] | undefined;
}

/** Prepares one node with all roles that writes to the stand-in as an App. */
export async function prepareReviewNode(options: ReviewNodeOptions, lab: GitHubLab): Promise<DevMesh> {
  const { dir, modelUrl, modelName, contextTokens, generals } = options;
  return DevMesh.prepare({
    dir,
    preferPorts: false,
    launcher: await releasedDaemon(),
    nodes: [{ name: NODE, role: 'aggregator', cluster: 'bench', region: 'bench', generals: [], preferredPort: 0 }],
    env: {
      APP_KEY: lab.privateKey,
      OPENAI_BASE_URL: modelUrl,
      OPENAI_API_KEY: 'none',
      MINDMESH_DASHBOARD_LISTEN_PORT: '0',
    },
    overrides: {
      node: { roles: ['aggregator', 'orchestrator', 'general'] },
      http: { orchestrator: { port: 0 }, general: { port: 0 } },
      generals: generals?.map((name) => name.replace(/(-general)?$/, '-general')) ?? GENERALS.map(({ name }) => name),
      routing: { reviewers: 'one', defaults: generals === undefined },
      routes: generals && [{ match: { kind: ['pr_created'] }, generals }],
      effects: { comments: 'on', reviews: 'on', checks: 'on' },
      github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
      model: {
        ...(modelName === undefined && { protocol: 'responses' }),
        name: modelName ?? DEFAULT_MODELS.openai.small,
        classes: { large: [`openai/${modelName ?? DEFAULT_MODELS.openai.large}`] },
        catalog: contextTokens && [{ name: '*', context: contextTokens }],
        // Without a graphics card, a model reads a prompt for minutes.
        timeout: '10m',
      },
      jobs: { host: 'off' },
    },
  });
}
