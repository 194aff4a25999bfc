import { isDeepStrictEqual } from 'node:util';
import { isAlias, isNode, isScalar, visit } from 'yaml';
import { isObject } from '#lib/json.ts';
import { invalidDefinitionsError } from '#protocols/definitions/file-problems.ts';
import { parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { decodeText, normalizeNewlines } from '#protocols/settings/text.ts';
import { getAtPath, listLeaves } from '#protocols/settings/tree.ts';
import { REAL_FILE_SYSTEM } from '../../../../../node/config/files.ts';
import { isBlank, parseAsHelm, parseValues, toValues } from './helm-yaml.ts';

/** The path of the configuration of all nodes. */
export const SHARED = ['settings', 'shared'] as const;
export const FINGERPRINTS = 'keyFingerprints';

export interface HelmValues {
  readonly text: string;
  /** Returns the value at a path, as Helm reads it. */
  readonly at: (...path: readonly string[]) => unknown;
}

/** Returns the start of a new file. Without its first values, the chart would choose them by the cluster that it sees. */
export function formatNewValues(settings: string): string {
  return `# Every setting of this install. After a change, run Helm again (docs/kubernetes.md#change-the-install).
# \`mindmesh init\` edits this file in place, and keeps what you add.

# image: registry.example.org/mindmesh # the tag follows the chart
profile: small
volumes: { enabled: true }
namespaces: { ops: mindmesh, agents: mindmesh-agents, jobs: mindmesh-jobs, border: mindmesh-border }
ingress:
  hosts:
    webhooks: 'off'
    orchestrator: 'off' # a host name for the API and the dashboard
settings:
  ops:
    http: { auth: { tokenFile: /etc/mindmesh/keys/admin-token } }
  # The configuration of all nodes. \`mindmesh config docs\` lists all keys.
  shared:
${settings.replaceAll(/^(?=.)/gm, '    ')}`;
}

/** Returns undefined if there is no such file, or if it is empty. @throws MeshError `file-unusable`, `definitions-invalid` */
export async function readValues(file: string): Promise<HelmValues | undefined> {
  const bytes = await REAL_FILE_SYSTEM.read(file);
  if (bytes === undefined) return undefined;
  const text = decodeText(bytes);
  if (isBlank(text)) return undefined;
  let values: unknown;
  try {
    values = parseValues(text);
  } catch (cause) {
    throw new MeshError('file-unusable', { file, problem: errorMessage(cause) }, { cause, fix: 'Correct the YAML.' });
  }
  const rounded = listLeaves(getAtPath(values, ['settings']), ['settings']).find(
    ({ value }) => typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER,
  );
  if (rounded) {
    const problem = `Helm would round the number in ${rounded.path.join('.')}`;
    throw new MeshError('file-unusable', { file, problem }, { fix: 'Put the number in quotes.' });
  }
  const generals = Object.entries(getAtPath(values, ['generals']) ?? {});
  const { problems } = parseDefinitions(
    generals.flatMap(([name, text]) => (typeof text === 'string' ? { name, text } : [])),
  );
  if (problems.length > 0) throw invalidDefinitionsError(`the value generals of ${file}`, problems);
  return { text, at: (...path) => getAtPath(values, path) };
}

/**
 * Returns the shared settings as a configuration file, with the values that Helm reads. The text before them is blanked,
 * so that problems name the right line.
 */
export function selectShared(content: string): string {
  const text = normalizeNewlines(content);
  const document = parseAsHelm(text);
  const shared = document.getIn(SHARED, true);
  if (!isNode(shared) || !shared.range) return JSON.stringify(getAtPath(toValues(document), SHARED) ?? {});
  let [at, end] = shared.range;
  let result = text.slice(0, at).replaceAll(/./g, ' ');
  visit(shared, {
    Node: (_, node) => {
      const isTyped = isScalar(node) && ['number', 'boolean'].includes(typeof node.value);
      if (!node.range || !(isTyped || isAlias(node))) return;
      result += text.slice(at, node.range[0]) + JSON.stringify(toValues(document, node));
      at = node.range[1];
    },
  });
  return result + text.slice(at, end);
}

/** Returns a line for each value that differs. A list or a new section counts as one value. */
export function listChanges(before: unknown, after: unknown, path: readonly string[] = []): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  const next = after ?? {};
  if (!isObject(before) || !isObject(next)) return [`${after === undefined ? 'removed' : 'set'} ${path.join('.')}`];
  return Object.keys({ ...before, ...next }).flatMap((key) => listChanges(before[key], next[key], [...path, key]));
}
