import type { GeneralView } from '../api/operator.ts';
import type { SetStamp } from '../definitions/set-stamp.ts';
import { findGeneralKind } from '../generals.ts';

/** Enough of an id to tell apart the sets of one version. */
export function shortenSetId({ id }: Pick<SetStamp, 'id'>): string {
  return id.slice(0, 8);
}

export function formatSet({ version, by }: Pick<SetStamp, 'version' | 'by'>): string {
  return `version ${version} by ${by}`;
}

/** Says where a general comes from. Nodes of one cluster may differ. */
export function formatGeneralSource({ name, replicas }: Pick<GeneralView, 'name' | 'replicas'>): string {
  const isBuiltIn = findGeneralKind(name) !== undefined;
  const sources = replicas.map(({ source, definitions }) => {
    if (source === undefined) return isBuiltIn ? 'built-in' : '';
    const origin = definitions === undefined ? source : `applied, ${formatSet(definitions)}`;
    return isBuiltIn ? `built-in + ${origin}` : origin;
  });
  return [...new Set(sources)].filter(Boolean).join('; ');
}

/** Without any, a column of sources would only repeat "built-in". */
export function hasOwnGenerals(generals: readonly GeneralView[]): boolean {
  return generals.some(({ replicas }) => replicas.some(({ source }) => source !== undefined));
}
