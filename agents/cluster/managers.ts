import { readObject, readObjects, readText } from '#lib/fields.ts';
import { isObject, type JsonObject } from '#lib/json.ts';
import { compareText } from '#protocols/ids.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { formatSome } from './render.ts';

const MAX_MANAGERS = 4;
const MAX_FIELDS = 6;
/** Kubernetes records no time for some writes, such as scaling. They sort first, because they may be the newest. */
const NO_TIME = 'an unrecorded time';

/** Says who last wrote to an object and when, newest first. The time is that of any one of the manager's fields. */
export function formatManagers(object: JsonObject): string {
  const readTime = (entry: JsonObject) => readText(entry, 'time') || NO_TIME;
  const managers = readObjects(object, 'metadata.managedFields')
    .filter((entry) => entry.subresource !== 'status' && listFields(entry).length > 0)
    .toSorted((a, b) => compareText(readTime(b), readTime(a)))
    .map((entry) => {
      const who = joinParts([readText(entry, 'manager'), readText(entry, 'subresource')], ' via ');
      return `${who} at ${readTime(entry)} (owns ${formatSome(listFields(entry), MAX_FIELDS)})`;
    });
  return managers.length === 0 ? '' : `last written by ${formatSome(managers, MAX_MANAGERS)}`;
}

/** Goes no deeper than the fields of `spec` and `metadata`: the keys of lists and mappings may hold values. */
function listFields(entry: JsonObject): string[] {
  const fields = readObject(entry, 'fieldsV1');
  const listNames = (set: unknown) =>
    Object.keys(isObject(set) ? set : {}).flatMap((key) => /^f:(\w{1,60})$/.exec(key)?.[1] ?? []);
  return listNames(fields)
    .filter((name) => name !== 'status')
    .flatMap((name) => {
      const inner = name === 'spec' || name === 'metadata' ? listNames(fields[`f:${name}`]) : [];
      return inner.length === 0 ? [name] : inner.map((each) => `${name}.${each}`);
    });
}
