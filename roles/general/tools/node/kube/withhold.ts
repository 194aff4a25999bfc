import { isObject, type JsonObject } from '../../../../../lib/json.ts';

/**
 * People put secrets into manifests, and no pattern recognises an arbitrary password. So the values of all free-form
 * fields are withheld, wherever in an object they are; their names stay.
 */

export const WITHHELD = '[withheld]';

/** Mappings that take any text: of ConfigMaps, of storage classes and of volumes. */
const FREE_MAPPINGS: ReadonlySet<string> = new Set(['data', 'binaryData', 'parameters', 'volumeAttributes', 'options']);

/** Written by Kubernetes or Helm. Others may quote a manifest or a command line, like `last-applied-configuration`. */
const SHOWN_ANNOTATIONS: ReadonlySet<string> = new Set([
  'deployment.kubernetes.io/revision',
  'kubectl.kubernetes.io/restartedAt',
  'meta.helm.sh/release-name',
  'storageclass.kubernetes.io/is-default-class',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
]);

/** A boolean, a port, a size or a duration. */
const PLAIN_VALUE = /^(?:true|false|\d{1,5}(?:ms|[smhkKMG]|[KMG]i)?)$/;
const SECRET_WORD = /pass|pwd|secret|key|token|pin|auth|cred|code|salt/i;
/** `--port`, `--port=…`, `-log.level=…` or `-p`, but not `-pPASSWORD`. */
const OPTION = /^(?:--[a-z][a-z.-]{0,40}(?==|$)|-[a-z][a-z.-]{0,40}(?==.)|-[a-zA-Z]$)/;
const PROGRAM = /^[\w./-]{1,100}$/;

export function withholdValues(object: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, withholdField(name, value)]));
}

function withholdField(name: string, value: unknown): unknown {
  if (Array.isArray(value)) return withholdItems(name, value);
  // A query may hold a token, and so may the URL of a git volume.
  if (typeof value === 'string' && name === 'path') return value.replace(/\?.*/s, `?${WITHHELD}`);
  if (name === 'repository') return WITHHELD;
  if (!isObject(value)) return value;
  if (name === 'annotations') return withholdMapping(value, (key) => SHOWN_ANNOTATIONS.has(key));
  return FREE_MAPPINGS.has(name) ? withholdMapping(value, () => false) : withholdValues(value);
}

function withholdItems(name: string, items: readonly unknown[]): unknown {
  if (name === 'command' || name === 'args') return withholdArguments(items.map(String), name === 'command');
  if (name === 'mountOptions') return WITHHELD;
  const hasValues = name === 'env' || name === 'httpHeaders';
  return items.map((item) => {
    if (!isObject(item)) return item;
    if (!hasValues || item.value === undefined) return withholdValues(item);
    return { name: item.name, value: showIfPlain(String(item.name), String(item.value)) };
  });
}

function withholdMapping(mapping: JsonObject, isShown: (key: string) => boolean): JsonObject {
  return Object.fromEntries(Object.entries(mapping).map(([key, value]) => [key, isShown(key) ? value : WITHHELD]));
}

/** Keeps the program and the names of options. */
function withholdArguments(words: readonly string[], hasProgram: boolean): string[] {
  return words.map((word, at) => {
    if (at === 0 && hasProgram && PROGRAM.test(word)) return word;
    const [option] = OPTION.exec(word) ?? [];
    if (option === undefined) return WITHHELD;
    return option === word ? word : `${option}=${showIfPlain(option, word.slice(option.length + 1))}`;
  });
}

function showIfPlain(name: string, value: string): string {
  return value === '' || (PLAIN_VALUE.test(value) && !SECRET_WORD.test(name)) ? value : WITHHELD;
}
