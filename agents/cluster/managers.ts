import { readObject, readObjects, readText } from '#lib/fields.ts';
import { isObject, type JsonObject } from '#lib/json.ts';
import { compareText } from '#protocols/ids.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { formatSome } from './render.ts';

const MAX_MANAGERS = 4;
const MAX_FIELDS = 6;
/** Kubernetes records no time for some writes, such as scaling. They sort first, because they may be the newest. */
const NO_TIME = 'an unrecorded time';

/** A manager's last write to anything but the status. The time is that of any one of its fields. */
export interface Write {
  readonly manager: string;
  readonly time: string;
  readonly fields: readonly string[];
}

/**
 * Returns the newest first.
 * @param opened the fields whose keys are named too. Deeper keys, and those of other fields, may hold values.
 */
export function listWrites(object: JsonObject, opened: readonly string[] = ['spec', 'metadata']): Write[] {
  return readObjects(object, 'metadata.managedFields')
    .filter((entry) => entry.subresource !== 'status')
    .map((entry) => ({
      manager: joinParts([readText(entry, 'manager'), readText(entry, 'subresource')], ' via '),
      time: readText(entry, 'time') || NO_TIME,
      fields: listFields(entry, opened),
    }))
    .filter(({ fields }) => fields.length > 0)
    .sort((a, b) => compareText(b.time, a.time));
}

export function formatWrite({ manager, time, fields }: Write): string {
  return `${manager} at ${time} (owns ${formatSome(fields, MAX_FIELDS)})`;
}

export function formatManagers(object: JsonObject): string {
  const writes = listWrites(object);
  return writes.length === 0 ? '' : `last written by ${formatSome(writes.map(formatWrite), MAX_MANAGERS)}`;
}

function listFields(entry: JsonObject, opened: readonly string[]): string[] {
  const fields = readObject(entry, 'fieldsV1');
  const listNames = (set: unknown) =>
    Object.keys(isObject(set) ? set : {}).flatMap((key) => /^f:([\w.-]{1,60})$/.exec(key)?.[1] ?? []);
  return listNames(fields)
    .filter((name) => name !== 'status')
    .flatMap((name) => {
      const inner = opened.includes(name) ? listNames(fields[`f:${name}`]) : [];
      return inner.length === 0 ? [name] : inner.map((each) => `${name}.${each}`);
    });
}
