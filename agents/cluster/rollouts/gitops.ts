import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { resolvePath } from '#lib/resolve-path.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { type ClusterKind, type ClusterReader, formatKind } from '#roles/ports/node-tools.ts';
import { CACHE_MS } from '../kinds.ts';
import { summarizeUnknownKind } from '../summaries/unknown-kind.ts';
import type { Syncs } from './rollout.ts';

/**
 * What the readers of Argo CD and Flux share. Their specifications may hold secrets, so the readers show only commits,
 * versions, repositories, paths, times and what `kube_list` shows.
 */

export interface ClusterReadContext {
  readonly cluster: ClusterReader;
  readonly signal: AbortSignal;
}

export interface SyncReport extends Partial<Syncs> {
  readonly lines: readonly string[];
}

export function joinReports(reports: readonly SyncReport[]): Required<SyncReport> {
  return {
    lines: reports.flatMap(({ lines }) => lines),
    applied: reports.flatMap(({ applied = [] }) => applied),
    pending: reports.flatMap(({ pending = [] }) => pending),
  };
}

/** Returns the sync from one commit to another, if both are known. */
export function toApplied(
  was: string | undefined,
  is: string | undefined,
  time = '',
  details: Omit<Syncs['applied'][number], 'steps' | 'at'> = {},
): Syncs['applied'] {
  return was && is && was !== is ? [{ steps: [{ was, is }], at: Date.parse(time) || undefined, ...details }] : [];
}

/** `./prod/orders/` → `prod/orders`. The root is `.`. */
export function parsePath(text: string): string | undefined {
  return /^[\w./@+-]{1,200}$/.test(text) ? resolvePath('', `./${text}`) || '.' : undefined;
}

/** How many entries of a controller's history are shown. */
export const MAX_SYNCS = 5;

/** Returns undefined if the cluster does not have the kind. */
export async function findKind(
  name: string,
  { cluster, signal }: ClusterReadContext,
): Promise<ClusterKind | undefined> {
  const { kinds, unavailableGroups } = await cluster.discover(CACHE_MS, signal);
  const kind = kinds.find((each) => formatKind(each) === name);
  const group = name.slice(name.indexOf('.') + 1);
  if (kind !== undefined || !unavailableGroups.includes(group)) return kind;
  const problem = `discovery failed for ${group}`;
  throw new MeshError('tool-failed', { service: 'Kubernetes', key: 'tools.kubernetes', problem });
}

/** The revisions are worth showing without the object, but the model must know that it was not read. */
export function explainFailure(subject: string): (error: unknown) => string[] {
  return (error) => {
    if (!hasCode(error, 'tool-failed')) throw error;
    return [`${subject} cannot be read: ${error.facts.problem}`];
  };
}

export function formatHeading(title: string, object: JsonObject): string {
  const name = `${readText(object, 'metadata.namespace')}/${readText(object, 'metadata.name')}`;
  return `${title} ${name} ${summarizeUnknownKind(object).text}`.trimEnd();
}

export const NO_COMMIT = ' its status names no applied commit';
