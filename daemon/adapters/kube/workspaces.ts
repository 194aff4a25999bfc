import * as z from 'zod';
import { errorMessage } from '#protocols/errors.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { KubeClient } from './client.ts';
import { hasKubeStatus } from './cluster-errors.ts';
import type { buildClaimManifest } from './job-manifest.ts';

export interface WorkspacesParts {
  readonly client: Pick<KubeClient, 'create' | 'merge' | 'read' | 'remove'>;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
}

const CLAIMS = 'persistentvolumeclaims';
const OWN_CLAIMS = { labelSelector: 'app.kubernetes.io/managed-by=mindmesh' };
/** Annotation with the time when a job last started in the workspace. */
const LAST_USED_ANNOTATION = 'mindmesh.dev/used';
/** Follow-ups to a task come within days. After that the branch is enough, and only the conversation is lost. */
export const WORKSPACE_TTL_MS = 14 * DAY_MS;
/** Half of what the quota in deploy/talos allows. */
export const MAX_IDLE_WORKSPACES = 50;

const ClaimSchema = z.object({
  metadata: z.object({
    name: z.string(),
    creationTimestamp: z.string(),
    annotations: z.record(z.string(), z.string()).default({}),
  }),
});
export type KubeClaim = z.infer<typeof ClaimSchema>;
const ListSchema = z.object({ items: z.array(ClaimSchema) });

/** Manages the volumes of code runs. Each is kept for the next run of its task. */
export class Workspaces {
  readonly #parts: WorkspacesParts;

  constructor(parts: WorkspacesParts) {
    this.#parts = parts;
  }

  /** Creates the claim, or marks an existing one as used. @returns whether it is new */
  async open({ metadata, ...claim }: ReturnType<typeof buildClaimManifest>, signal: AbortSignal): Promise<boolean> {
    const { client, runtime } = this.#parts;
    const used = { annotations: { [LAST_USED_ANNOTATION]: new Date(runtime.wall()).toISOString() } };
    try {
      await client.create({ resource: CLAIMS, signal }, { ...claim, metadata: { ...metadata, ...used } });
      return true;
    } catch (error) {
      if (!hasKubeStatus(error, 409)) throw error;
      await this.#bestEffort(client.merge({ resource: CLAIMS, name: metadata.name, signal }, { metadata: used }));
      return false;
    }
  }

  /**
   * Deletes workspaces that have not been used for a long time, so that they do not fill the storage.
   * @param inUse names of the claims that Pods use
   */
  async prune(inUse: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    const { client, runtime } = this.#parts;
    await this.#bestEffort(
      (async () => {
        const { items } = ListSchema.parse(await client.read({ resource: CLAIMS, query: OWN_CLAIMS, signal }));
        for (const name of findAbandonedClaims(items, inUse, runtime.wall())) {
          await client.remove({ resource: CLAIMS, name, signal });
        }
      })(),
    );
  }

  /** Only warns about failures: the role may be missing these permissions, and runs work without them. */
  async #bestEffort(work: Promise<unknown>): Promise<void> {
    await work.catch((error: unknown) => {
      this.#parts.runtime.log.warn(
        { problem: errorMessage(error) },
        'cannot clean up run workspaces; unused PersistentVolumeClaims may remain',
      );
    });
  }
}

/** Returns the names of claims to delete. @param now wall clock, milliseconds */
export function findAbandonedClaims(claims: readonly KubeClaim[], inUse: ReadonlySet<string>, now: number): string[] {
  const idle = claims
    .map(({ metadata: { name, creationTimestamp, annotations } }) => {
      return { name, used: Date.parse(annotations[LAST_USED_ANNOTATION] ?? creationTimestamp) };
    })
    .filter(({ name }) => !inUse.has(name))
    .toSorted((a, b) => b.used - a.used);
  return idle
    .filter(({ used }, index) => index >= MAX_IDLE_WORKSPACES || now - used > WORKSPACE_TTL_MS)
    .map(({ name }) => name);
}
