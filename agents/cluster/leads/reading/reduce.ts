import { readObject, readObjects, readText } from '#lib/fields.ts';
import { asObject, isObject, type JsonObject } from '#lib/json.ts';
import { findAddresses } from '../../addresses.ts';
import { listWrites, type Write } from '../../managers.ts';
import { type Failure, judgeStatus } from '../../status.ts';
import { listReferences, type Reference } from '../references.ts';

/** Objects are reduced as their pages arrive, because a cluster may have far more of them than fit into memory. */

/** What is kept of an object of a kind that the checks do not know. */
export type UnknownKindObject = {
  readonly kind: string;
  readonly metadata: JsonObject;
  readonly failure?: Failure;
  /** Only of an object that was read by its name. */
  readonly summary?: string;
  readonly references: readonly Reference[];
  /** The labels of the Pods that it applies to. */
  readonly selects?: JsonObject;
};

/** Statuses are judged at the start of such a period, so that concurrent investigations can share their lists. */
const PERIOD_MS = 10_000;
let latest: { readonly time: number; readonly reduce: (object: JsonObject) => UnknownKindObject } | undefined;

export function reduceKnown(object: JsonObject): JsonObject {
  const { managedFields: _, ...metadata } = asObject(object.metadata);
  return { ...object, metadata: { ...metadata, writes: listWrites(object) } };
}

export function reduceConfigMap(map: JsonObject): JsonObject {
  const data = Object.entries(readObject(map, 'data')).map(([key, text]) => [key, findAddresses(key, String(text))]);
  return {
    metadata: { ...reduceMetadata(map), writes: listWrites(map, ['metadata', 'data']) },
    data: Object.fromEntries(data),
  };
}

export function getOtherReducer(now: number): (object: JsonObject) => UnknownKindObject {
  const time = now - (now % PERIOD_MS);
  if (latest?.time !== time) latest = { time, reduce: (object) => reduceOther(object, time) };
  return latest.reduce;
}

/** Returns the writes that a reducer has kept. */
export function readWrites(object: JsonObject): readonly Write[] {
  return (readObject(object, 'metadata').writes ?? []) as readonly Write[];
}

function reduceOther(object: JsonObject, now: number): UnknownKindObject {
  const spec = readObject(object, 'spec');
  const selector = asObject(Object.entries(spec).find(([name]) => /selector$/i.test(name))?.[1]);
  return {
    kind: readText(object, 'kind'),
    metadata: reduceMetadata(object),
    failure: judgeStatus(object, now),
    references: listReferences(spec),
    selects: Object.keys(selector)
      .filter((name) => /label/i.test(name))
      .map((name) => selector[name])
      .find(isObject),
  };
}

function reduceMetadata(object: JsonObject): JsonObject {
  const { name, namespace, creationTimestamp, deletionTimestamp, finalizers } = asObject(object.metadata);
  const ownerReferences = readObjects(object, 'metadata.ownerReferences').map(({ kind, name }) => ({ kind, name }));
  const writes = listWrites(object);
  return { name, namespace, creationTimestamp, deletionTimestamp, finalizers, ownerReferences, writes };
}
