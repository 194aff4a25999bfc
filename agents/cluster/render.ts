import { isObject } from '#lib/json.ts';

/** Fields that never explain an incident, and would take half of the space. */
const NOISE: ReadonlySet<string> = new Set([
  'managedFields',
  'uid',
  'resourceVersion',
  'blockOwnerDeletion',
  'caBundle',
  'containerID',
  'imageID',
  'images',
  'hostIPs',
  'podIPs',
  'clusterIPs',
  'lastProbeTime',
  'lastHeartbeatTime',
  'observedGeneration',
  'recursiveReadOnly',
  'terminationMessagePath',
  'terminationMessagePolicy',
  'enableServiceLinks',
  'preemptionPolicy',
  'schedulerName',
  'serviceAccount',
]);

/** A longer value is split into lines. */
const MAX_INLINE_CHARS = 200;

/** Renders a field like YAML, with each short value on one line. */
export function renderField(name: string, value: unknown, indent = ''): string[] {
  const inline = renderInline(value);
  if (inline === '') return [];
  const isShort = inline.length <= MAX_INLINE_CHARS && !inline.includes('\n');
  if (isShort || typeof value !== 'object') return [`${indent}${name}: ${inline}`];
  return [`${indent}${name}:`, ...listChildren(value).flatMap(([key, each]) => renderField(key, each, `${indent} `))];
}

/** Returns the fields of a mapping, or the items of a list by their names or else their positions. */
export function listChildren(value: unknown): (readonly [string, unknown])[] {
  if (isObject(value)) return Object.entries(value).filter(([name]) => !NOISE.has(name));
  if (!Array.isArray(value)) return [];
  return value
    .map(
      (item: unknown, at) => [`[${isObject(item) && typeof item.name === 'string' ? item.name : at}]`, item] as const,
    )
    .filter(([name]) => !name.startsWith('[kube-api-access-'));
}

/** Returns nothing for a value without content. */
export function renderInline(value: unknown): string {
  if (value === null || value === undefined) return '';
  if (typeof value !== 'object') return value === '' ? '""' : String(value);
  const isList = Array.isArray(value);
  const parts = listChildren(value).flatMap(([name, each]) => {
    const text = renderInline(each);
    return text === '' ? [] : [isList ? text : `${name}: ${text}`];
  });
  if (isList) return parts.length === 0 ? '' : `[${parts.join(', ')}]`;
  return `{${parts.join(', ')}}`;
}

/** `a, b, c and 2 more` */
export function formatSome(names: readonly string[], max = 5): string {
  return names.slice(0, max).join(', ') + (names.length > max ? ` and ${names.length - max} more` : '');
}
