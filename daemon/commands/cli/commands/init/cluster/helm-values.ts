import { isDeepStrictEqual } from 'node:util';
import { isNode, parseDocument } from 'yaml';
import { isObject } from '#lib/json.ts';
import { invalidDefinitionsError } from '#protocols/definitions/file-problems.ts';
import { parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import { REAL_FILE_SYSTEM } from '../../../../../node/config/files.ts';

/** The path of the configuration of all nodes. */
export const SHARED = ['settings', 'shared'] as const;
/** Helm reads YAML 1.1, in which `on` is not a text. */
const FOR_HELM = { schema: 'yaml-1.1', lineWidth: 0 } as const;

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

/** Returns undefined if there is no such file. @throws MeshError `file-unusable`, `definitions-invalid` */
export async function readValues(file: string): Promise<HelmValues | undefined> {
  const bytes = await REAL_FILE_SYSTEM.read(file);
  if (bytes === undefined) return undefined;
  const text = decodeText(bytes);
  const document = parseDocument(text, FOR_HELM);
  const [error] = document.errors;
  if (error) throw new MeshError('file-unusable', { file, problem: error.message }, { fix: 'Correct the YAML.' });
  const values = document.toJS();
  const generals = Object.entries(values?.generals ?? {});
  const { problems } = parseDefinitions(
    generals.flatMap(([name, text]) => (typeof text === 'string' ? { name, text } : [])),
  );
  if (problems.length > 0) throw invalidDefinitionsError(`the value generals of ${file}`, problems);
  return { text, at: (...path) => getAtPath(values, path) };
}

/** Returns the shared settings as a configuration file. The text before them is blanked, so that problems name the right line. */
export function selectShared(text: string): string {
  const node = parseDocument(text).getIn(SHARED, true);
  const [start = 0, end = 0] = (isNode(node) && node.range) || [];
  return text.slice(0, start).replaceAll(/./g, ' ') + text.slice(start, end);
}

/** Returns a line for each value that differs. A list or a new section counts as one value. */
export function listChanges(before: unknown, after: unknown, path: readonly string[] = []): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  const next = after ?? {};
  if (!isObject(before) || !isObject(next)) return [`${after === undefined ? 'removed' : 'set'} ${path.join('.')}`];
  return Object.keys({ ...before, ...next }).flatMap((key) => listChanges(before[key], next[key], [...path, key]));
}
