import { readText } from '#lib/fields.ts';
import { isObject } from '#lib/json.ts';
import { NameSchema, NamespaceSchema } from '../arguments.ts';
import type { Subject } from './draft.ts';

/** The kind and the namespace are empty where the object leaves them out. */
export interface Reference extends Subject {
  /** The value only looks like the name of a Service, so it is compared, but never shown. */
  readonly isGuess?: boolean;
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
  const fields = [{ key: '', value: spec, depth: 0 }];
  for (const { value, depth } of fields)
    for (const [key, child] of isObject(value) && depth < MAX_DEPTH ? Object.entries(value) : [])
      for (const each of [child].flat().slice(0, MAX_FIELDS - fields.length))
        fields.push({ key, value: each, depth: depth + 1 });
  return fields
    .flatMap(({ key, value }) => toReference(key, value) ?? [])
    .filter(({ name, namespace }) => NameSchema.safeParse(name).success && isNamespace(namespace))
    .slice(0, MAX_REFERENCES);
}

function isNamespace(name: string): boolean {
  return name === '' || NamespaceSchema.safeParse(name).success;
}

function toReference(key: string, value: unknown): Reference | undefined {
  if (isObject(value) && REFERRING.test(key)) {
    const kind = /^[A-Z]\w{0,62}$/.exec(readText(value, 'kind'))?.[0] ?? guessKind(key);
    return { kind, namespace: readText(value, 'namespace'), name: readText(value, 'name') };
  }
  if (typeof value !== 'string') return undefined;
  const kind = NAMING.exec(key)?.[1]?.replace(/^./, (letter) => letter.toUpperCase());
  if (kind) return { kind, namespace: '', name: value };
  const [, name, namespace = ''] = (key === 'host' && HOST.exec(value)) || [];
  return name === undefined ? undefined : { kind: 'Service', namespace, name, isGuess: true };
}

function guessKind(key: string): string {
  return /^(?:service|backend)/.test(key)
    ? 'Service'
    : /^secret|Secret(?:Key)?Ref$/.test(key) && !/store/i.test(key)
      ? 'Secret'
      : '';
}

/** @param from the namespace of the object that has the reference */
export function refersTo({ kind, namespace, name }: Reference, from: string, target: Subject): boolean {
  return name === target.name && ['', target.kind].includes(kind) && ['', namespace || from].includes(target.namespace);
}
