import { isObject } from '#lib/json.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import { parseConfig } from '../../../../../node/config/document.ts';
import { invalidConfigError } from '../../../../../node/config/load.ts';

type Values = Readonly<Record<string, unknown>>;

/** Pods get the secrets that their settings name, so each part gets only the keys that its roles read. */
const ONLY_OPS = ['ingest', 'notices', 'slack', 'discord', 'git', 'jobs', 'org', 'border', 'mesh.expose'];
const ONLY_AGENTS = ['tools', 'endpoints', 'sandbox', 'alerts.repositories'];

/**
 * Splits one `mindmesh.yaml` into those of a cluster: `ops` for orchestrators and aggregators, `agents` for generals.
 * @throws MeshError `config-invalid` if it is not valid YAML
 */
export function splitSettings(text: string, file: string): { readonly ops: Values; readonly agents: Values } {
  const { value, problems } = parseConfig(text, file);
  if (problems.length > 0) throw invalidConfigError(problems);
  return { ops: omit(value, ONLY_AGENTS), agents: omit(value, ONLY_OPS) };
}

function omit(values: Values, keys: readonly string[]): Values {
  const copy = structuredClone(values);
  for (const path of keys.map((key) => key.split('.'))) {
    const section = getAtPath(copy, path.slice(0, -1));
    if (isObject(section)) Reflect.deleteProperty(section, path.at(-1) ?? '');
  }
  return copy;
}
