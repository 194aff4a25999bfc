import { isObject } from '#lib/json.ts';
import type { ConfigRow } from '#protocols/api/operator.ts';
import { formatSource, type SettingSource } from '#protocols/settings/problem.ts';
import { formatSize } from '#protocols/settings/size.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import { formatDuration } from '#protocols/settings/units.ts';
import type { Settings } from './config.ts';
import { type KeyInfo, listSettableKeys } from './keys.ts';
import type { SettingSources } from './merge.ts';

/**
 * Returns every key that has a value, in the notation of the file, with its source: `--name`, `$NAME`, `file:line` or
 * `default`. Secrets are references here, and credentials in URLs are masked.
 */
export function buildConfigRows(settings: Settings, sources: SettingSources): ConfigRow[] {
  return listSettableKeys().flatMap((info) => {
    const value = toFileNotation(info, getAtPath(settings, info.key.split('.')));
    const source: SettingSource = sources.get(info.key) ?? { from: 'default' };
    return value === undefined ? [] : [{ key: info.key, value, source: formatSource(source) }];
  });
}

function toFileNotation({ takes }: KeyInfo, value: unknown): unknown {
  if (typeof value !== 'number') return maskUrlCredentials(value);
  if (takes === 'time') return formatDuration(value);
  return takes === 'size' ? formatSize(value) : value;
}

/** A password, or the user of an HTTP URL, which is often a token. */
const URL_CREDENTIALS = /(?<=\bhttps?:\/\/)[^\s/?#]+(?=@)|(?<=:\/\/[^\s/?#:]*:)[^\s/?#]+(?=@)/gi;

function maskUrlCredentials(value: unknown): unknown {
  if (typeof value === 'string') return value.replaceAll(URL_CREDENTIALS, '***');
  if (Array.isArray(value)) return value.map(maskUrlCredentials);
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, maskUrlCredentials(each)]));
}
