import { readText } from '#lib/fields.ts';
import { isObject } from '#lib/json.ts';
import { NameSchema, NamespaceSchema } from '../arguments.ts';
import { namesObject } from '../reference-fields.ts';
import type { Subject } from './draft.ts';

/** The kind and the namespace are empty where the object leaves them out. */
export interface Reference extends Subject {
  /** The tools withhold this field, so it is compared with names, but never shown. */
  readonly isWithheld: boolean;
}

const MAX_DEPTH = 8;
const MAX_FIELDS = 2_000;
const MAX_REFERENCES = 30;
/** Fields whose `name` is that of another object, by the conventions of the Kubernetes API. */
const REFERRING = /Refs?$|^(?:services?|target|dependsOn)$/;
const NAMING = /^(secret|service|configMap)Name$/;
const HOST = /^([a-z][a-z\d-]*)(?:\.([a-z\d-]+)(?:\.svc(?:\..*)?)?)?$/;

/** Returns what the specification of an object of any kind refers to. */
export function listReferences(spec: unknown): Reference[] {
  const fields = [{ path: [] as readonly string[], value: spec }];
  for (const { path, value } of fields)
    for (const [key, child] of isObject(value) && path.length < MAX_DEPTH ? Object.entries(value) : [])
      for (const each of [child].flat().slice(0, MAX_FIELDS - fields.length))
        fields.push({ path: [...path, key], value: each });
  return fields
    .flatMap(({ path, value }) => toReference(path, value) ?? [])
    .filter(({ name, namespace }) => NameSchema.safeParse(name).success && isNamespace(namespace))
    .slice(0, MAX_REFERENCES);
}

function isNamespace(name: string): boolean {
  return name === '' || NamespaceSchema.safeParse(name).success;
}

function toReference(path: readonly string[], value: unknown): Reference | undefined {
  const key = path.at(-1) ?? '';
  if (isObject(value) && REFERRING.test(key)) {
    const kind = /^[A-Z]\w{0,62}$/.exec(readText(value, 'kind'))?.[0] ?? guessKind(key);
    const name = readText(value, 'name');
    return { kind, namespace: readText(value, 'namespace'), name, isWithheld: !namesObject([...path, 'name'], name) };
  }
  if (typeof value !== 'string') return undefined;
  const kind = NAMING.exec(key)?.[1]?.replace(/^./, (letter) => letter.toUpperCase());
  if (kind) return { kind, namespace: '', name: value, isWithheld: !namesObject(path, value) };
  const [, name, namespace = ''] = (key === 'host' && HOST.exec(value)) || [];
  return name === undefined ? undefined : { kind: 'Service', namespace, name, isWithheld: true };
}

function guessKind(key: string): string {
  if (/^(?:service|backend)/.test(key)) return 'Service';
  return /^secret|Secret(?:Key)?Ref$/.test(key) && !/store/i.test(key) ? 'Secret' : '';
}

/** @param from the namespace of the object that has the reference */
export function refersTo({ kind, namespace, name }: Reference, from: string, target: Subject): boolean {
  return name === target.name && ['', target.kind].includes(kind) && ['', namespace || from].includes(target.namespace);
}
