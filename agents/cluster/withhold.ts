import { readObject, readObjects } from '#lib/fields.ts';
import { isObject, type JsonObject } from '#lib/json.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { type ClusterKind, formatKind, type ValueRule } from '#roles/ports/node-tools.ts';
import { matchesName } from '#roles/text/patterns/glob.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { readProvenance } from './commits.ts';
import { namesObject } from './reference-fields.ts';
import { isStateField } from './summaries/unknown-kind.ts';

/**
 * People put secrets into manifests, and no pattern recognises an arbitrary password. So the values of all free-form
 * fields are withheld, wherever in an object they are, unless they are plain or the operator allows them.
 */

export const WITHHELD_NOTE = `${WITHHELD} replaces a value that may be secret. An operator can allow it with tools.kubernetes.showValues.`;

/** Whether the operator allows the value of a key. `parents` are the names of the fields around it. */
type AllowsValue = (key: string, parents?: readonly string[]) => boolean;
export type ValuePolicy = AllowsValue & { readonly isSecretKind: boolean };

/** Mappings that take any text: of ConfigMaps, of storage classes and of volumes. */
const FREE_MAPPINGS: ReadonlySet<string> = new Set([
  'data',
  'parameters',
  'volumeAttributes',
  'attachmentMetadata',
  'options',
]);

/** Names and times that Kubernetes or Helm write or read. */
const SHOWN_ANNOTATIONS: ReadonlySet<string> = new Set([
  'deployment.kubernetes.io/revision',
  'kubectl.kubernetes.io/restartedAt',
  'kubernetes.io/ingress.class',
  'meta.helm.sh/release-name',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
]);
/** Annotations that are written for people to read. */
const PROSE_ANNOTATION = /^(?:(?:kubernetes\.io\/|a8r\.io\/)?description|(?:a8r\.io\/)?owner|team)$/;
/** A longer one is withheld, because a secret that is cut before masking is no longer recognised. */
const MAX_PROSE_CHARS = 1_000;
/** Annotations that quote the whole object, including the values that stay withheld. */
const QUOTED_MANIFEST = /last-applied|\/applied$|\/original$/;

/** A boolean, a port, a size, a duration, the level of a log, or an address that every machine has. */
const PLAIN_VALUE =
  /^(?:true|false|\d{1,5}(?:ms|[smhkKMG]|[KMG]i)?|trace|debug|info|warn|error|localhost|127\.0\.0\.1|0\.0\.0\.0)$/;
const TIME = /^\d{4}-\d\d-\d\dT[\d:.]{8,18}Z$/;
const SECRET_WORD = /pass|pwd|secret|key|token|pin|auth|cred|code|salt/i;
/** Custom resources such as ClusterSecret hold what a Secret does, under any key. */
const SECRET_KIND = /secret|credential|password|token/;
/** `secretName`, `passwordSecretRef`: they name a Secret, and hold none. */
const REFERENCE = /[a-z](?:Name|Ref)$/;
/** `--port`, `--port=…`, `-log.level=…` or `-p`, but not `-pPASSWORD`. */
const OPTION = /^(?:--[a-z][a-z.-]{0,40}(?==|$)|-[a-z][a-z.-]{0,40}(?==.)|-[a-zA-Z]$)/;
/** Options with which database clients take a password. */
const PASSWORD_OPTION = /^-[ap]/;
/** `args`, `extraArgs`, `command` */
const ARGUMENTS_FIELD = /(?:args|arguments|commands?)$/i;
const PROGRAM = /^[\w./-]{1,100}$/;

/**
 * A key that suggests a secret is allowed only by a rule that has its exact name. A kind that does is allowed only by
 * a rule that names it or its group.
 */
export function createValuePolicy(rules: readonly ValueRule[], kind: ClusterKind, namespace: string): ValuePolicy {
  const matches = (pattern: string | undefined, names: readonly string[]) =>
    pattern === undefined || names.some((name) => matchesName(pattern.replaceAll('*', '**'), name));
  const kindNames = [formatKind(kind), kind.plural, ...kind.aliases];
  const isSecretKind = SECRET_KIND.test(kind.plural);
  const applying = rules
    .filter((rule) => matches(rule.namespace, [namespace]) && matches(rule.kind, kindNames))
    .filter((rule) => !isSecretKind || /\w/.test(rule.kind ?? ''));
  const allows: AllowsValue = (key, parents = []) => {
    const names = [...parents, key];
    const isReference = REFERENCE.test(key) || (/^(?:name|key)$/.test(key) && REFERENCE.test(parents.at(-1) ?? ''));
    const suspicious = isReference ? undefined : names.findLast(suggestsSecret);
    return applying.some((rule) =>
      suspicious === undefined ? matches(rule.key, names) : rule.key === suspicious || rule.key === key,
    );
  };
  return Object.assign(allows, { isSecretKind });
}

export function suggestsSecret(text: string): boolean {
  return SECRET_WORD.test(text) || text.split(/\s/).some((word) => PASSWORD_OPTION.test(word));
}

/** For a kind whose free-form fields are known. */
export function withholdValues(object: JsonObject, policy: ValuePolicy): JsonObject {
  return mapValues(object, (name, value) => withholdField(name, value, policy));
}

/** For any other kind, where each field may be free-form, and the status may quote the specification. */
export function withholdUnknownKind(object: JsonObject, policy: ValuePolicy): JsonObject {
  const conditions = readObjects(object, 'status.conditions').map(
    ({ type, status, reason, message, lastTransitionTime }) => ({ type, status, reason, message, lastTransitionTime }),
  );
  const withholdPart = (part: string, value: unknown): unknown => {
    const rules = { policy, part };
    return isObject(value) && part !== 'binaryData'
      ? mapValues(value, (name, each) => withholdTree(each, [name], rules))
      : withholdTree(value, [part], rules);
  };
  const shown = mapValues(object, withholdPart);
  return {
    ...shown,
    metadata: withholdValues(readObject(object, 'metadata'), policy),
    status: object.status && { ...readObject(shown, 'status'), conditions },
  };
}

function isHarmlessStatus(path: string, value: unknown): boolean {
  return isStateField(path, value) || isPlain(path, value) || TIME.test(String(value));
}

interface TreeRules {
  readonly policy: ValuePolicy;
  /** The field of the object that holds the tree. */
  readonly part: string;
}

/** A tree in which nothing is shown is withheld as a whole. */
function withholdTree(value: unknown, path: readonly string[], rules: TreeRules): unknown {
  const { policy } = rules;
  const [key = '', parents] = [path.at(-1), path.slice(0, -1)];
  if (key === 'binaryData' || QUOTED_MANIFEST.test(key)) return WITHHELD;
  const words = [value].flat();
  if (isCommandLine(key, words))
    return policy(key, parents) ? withholdArguments(key, words, (option) => policy(option, path)) : WITHHELD;
  if (typeof value !== 'object' || value === null) return isShown(path, value, rules) ? value : WITHHELD;
  const tree = isObject(value)
    ? mapValues(value, (name, each) => withholdTree(each, [...path, ...listKeys(value, name)], rules))
    : words.map((item) => withholdTree(item, path, rules));
  const children = Object.values(tree);
  return children.length > 0 && children.every((child) => child === WITHHELD) ? WITHHELD : tree;
}

function isShown(path: readonly string[], value: unknown, { policy, part }: TreeRules): boolean {
  if (policy(path.at(-1) ?? '', path.slice(0, -1))) return true;
  if (part === 'status' && isHarmlessStatus(path.join('.'), value)) return true;
  return (part === 'spec' || part === 'status') && namesObject(path, value);
}

function isCommandLine(key: string, words: readonly unknown[]): words is string[] {
  return (
    words.every((word) => typeof word === 'string') &&
    (ARGUMENTS_FIELD.test(key) || (words.length > 1 && words.some((word) => word.startsWith('-'))))
  );
}

/** In `{name, value}` and `{key, value}`, the key of the value is in the other field. */
function listKeys(object: JsonObject, field: string): string[] {
  // This `key` is a name, not a secret.
  if (field === 'key' && 'value' in object) return ['name'];
  const keys = /value|default/i.test(field) ? [object.name, object.key].filter((key) => typeof key === 'string') : [];
  return [field, ...keys];
}

function withholdField(name: string, value: unknown, policy: ValuePolicy): unknown {
  if (Array.isArray(value)) return withholdItems(name, value, policy);
  // A query may hold a token, and so may the URL of a git volume or of a webhook.
  if (typeof value === 'string' && name === 'path') return value.replace(/\?.*/s, `?${WITHHELD}`);
  if (typeof value === 'string' && name === 'url') return `${URL.parse(value)?.origin ?? ''}/${WITHHELD}`;
  if (name === 'repository') return WITHHELD;
  if (!isObject(value)) return value;
  // The keys of labels are not names of fields.
  if (name === 'labels' || name === 'matchLabels') return value;
  if (name === 'binaryData') return mapValues(value, () => WITHHELD);
  if (name === 'annotations') return mapValues(value, (key, each) => showAnnotation(key, each, policy));
  if (FREE_MAPPINGS.has(name)) return mapValues(value, (key, each) => showValue(key, each, policy));
  return withholdValues(value, policy);
}

function withholdItems(name: string, items: readonly unknown[], policy: ValuePolicy): unknown {
  if (name === 'command' || name === 'args') return withholdArguments(name, items.map(String), policy);
  if (name === 'mountOptions') return WITHHELD;
  return items.map((item) => {
    if (!isObject(item)) return item;
    // Variables, and headers of probes and routes.
    if (item.name === undefined || item.value === undefined) return withholdValues(item, policy);
    return { name: item.name, value: showValue(String(item.name), item.value, policy) };
  });
}

/** Keeps the program and the names of options. */
function withholdArguments(field: string, words: readonly string[], policy: AllowsValue): string[] {
  return words.map((word, at) => {
    if (at === 0 && field === 'command' && PROGRAM.test(word)) return word;
    const [option] = OPTION.exec(word) ?? [];
    if (option === word) return word;
    if (option !== undefined) return `${option}=${showValue(option, word.slice(option.length + 1), policy)}`;
    // The word before it may be its key, in any spelling. A script or `-pPASSWORD` contains its own.
    const before = words[at - 1] ?? '';
    const key = before.startsWith('-') || suggestsSecret(before) ? before : field;
    return policy(key) && !suggestsSecret(word) ? word : WITHHELD;
  });
}

function showAnnotation(key: string, value: unknown, policy: ValuePolicy): unknown {
  if (QUOTED_MANIFEST.test(key)) return WITHHELD;
  const isProse = PROSE_ANNOTATION.test(key) && !policy.isSecretKind && String(value).length <= MAX_PROSE_CHARS;
  const shown = isProse || SHOWN_ANNOTATIONS.has(key) ? value : showValue(key, value, policy);
  return shown === WITHHELD && !policy.isSecretKind ? showProvenance(key, value) : shown;
}

/** Of a withheld annotation, only a commit, a repository and a pull request are shown. */
function showProvenance(key: string, value: unknown): unknown {
  const { commit, repository, pullRequest } = readProvenance(key, value);
  if (value === commit || value === repository) return value;
  const named = joinParts([
    commit && `commit ${commit}`,
    repository && `repository ${repository}`,
    pullRequest && `pull request #${pullRequest}`,
  ]);
  return named === '' ? WITHHELD : `${WITHHELD} (names ${named})`;
}

function showValue(key: string, value: unknown, policy: AllowsValue): unknown {
  return isPlain(key, value) || policy(key) ? value : WITHHELD;
}

function isPlain(key: string, value: unknown): boolean {
  return value === '' || (PLAIN_VALUE.test(String(value)) && !SECRET_WORD.test(key));
}

function mapValues(object: JsonObject, map: (name: string, value: unknown) => unknown): JsonObject {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(name, value)]));
}
