import { isObject } from '#lib/json.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import { parseConfig } from '../../../../../node/config/document.ts';
import { invalidConfigError } from '../../../../../node/config/load.ts';

type Values = Readonly<Record<string, unknown>>;

/** Pods get the secrets that their settings name, so each part omits the keys that only the other part's roles read. */
export const UNREAD_SETTINGS = {
  ops: ['tools', 'endpoints', 'sandbox', 'alerts.repositories'],
  agents: ['ingest', 'notices', 'slack', 'discord', 'git', 'jobs', 'org', 'border', 'mesh.expose'],
} as const;

/**
 * Splits one `mindmesh.yaml` into those of a cluster: `ops` for orchestrators and aggregators, `agents` for generals.
 * @throws MeshError `config-invalid` if it is not valid YAML
 */
export function splitSettings(text: string, file: string): { readonly ops: Values; readonly agents: Values } {
  const { value, problems } = parseConfig(text, file);
  if (problems.length > 0) throw invalidConfigError(problems);
  return { ops: omitSettings(value, UNREAD_SETTINGS.ops), agents: omitSettings(value, UNREAD_SETTINGS.agents) };
}

export function omitSettings(values: Values, keys: readonly string[]): Values {
  const copy = structuredClone(values);
  for (const path of keys.map((key) => key.split('.'))) {
    const section = getAtPath(copy, path.slice(0, -1));
    if (isObject(section)) Reflect.deleteProperty(section, path.at(-1) ?? '');
  }
  return copy;
}
