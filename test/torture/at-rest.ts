import type { ExplainView } from '../../protocols/api/operator.ts';
import { buildEventId, type EventId } from '../../protocols/ids.ts';
import { waitFor } from '../support/wait-for.ts';

/** The nodes of a mesh, as far as they are queried at the end. */
export interface Witnesses {
  readonly nodes: readonly { readonly name: string }[];
  status(name: string): Promise<{ readonly log: { readonly records: number } }>;
  client(name: string): { explain(id: EventId): Promise<ExplainView> };
}

/** Number of records on each node; equal everywhere once the mesh is at rest. */
export type Logs = Readonly<Record<string, number>>;

/** Time limit for a restarted node to receive all records on a busy machine. */
const SAME_MS = 60_000;

/**
 * Resolves once every node has the same records: until then one may not know yet what another has reported. If they
 * remain different, resolves with them as they are, so that the judge sees what is missing.
 */
export async function sameLogs(mesh: Witnesses, deadlineMs = SAME_MS): Promise<Logs> {
  const isSame = async () => new Set(Object.values(await logsOf(mesh))).size === 1;
  await waitFor('the same records on every node', isSame, deadlineMs).catch(() => undefined);
  return logsOf(mesh);
}

async function logsOf(mesh: Witnesses): Promise<Logs> {
  const counts = mesh.nodes.map(async ({ name }) => [name, (await mesh.status(name)).log.records] as const);
  return Object.fromEntries(await Promise.all(counts));
}

/** Returns the stories as one node reports them, by event; unknown events are missing. */
export async function storiesAt(
  mesh: Witnesses,
  name: string,
  deliveries: readonly string[],
): Promise<Map<string, ExplainView>> {
  const stories = new Map<string, ExplainView>();
  for (const delivery of deliveries) {
    const id = buildEventId('github', delivery);
    const story = await mesh
      .client(name)
      .explain(id)
      .catch(() => undefined);
    if (story !== undefined) stories.set(id, story);
  }
  return stories;
}
