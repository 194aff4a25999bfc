import type { Concern } from '#protocols/api/operator.ts';
import { SOURCES } from '#protocols/names.ts';
import { isAmbiguousZone } from '#protocols/settings/cron.ts';
import { isRestriction } from '#protocols/settings/document.ts';
import { formatPath } from '#protocols/settings/issues.ts';
import { BLANK_MESSAGE, isSwitchWord } from '#protocols/settings/off.ts';
import { warning } from './concerns.ts';
import { type Settings, SettingsSchema } from './config.ts';
import { parseConfig } from './document.ts';
import { invalidConfigError, type LoadedConfig } from './load.ts';
import type { Secret } from './secret.ts';

/**
 * Warns of values that are almost certainly mistakes, and may allow more than intended. Unlike unclear values, they
 * are shown by `status`. They are no errors, because the manual says that a node starts with them.
 * @param token the content of `http.auth.tokenFile`, which only a running node has read
 */
export function findRiskyValues({ settings, config, blanks = [] }: LoadedConfig, token?: Secret): Concern[] {
  return [
    ...blanks.flatMap(checkBlank),
    ...checkHosts(settings),
    ...checkTimeZones(settings),
    ...SOURCES.flatMap((source) => checkPasswords(`ingest.${source}.secrets`, config.ingest[source].secrets)),
    ...checkPasswords('http.auth.tokenFile', token ? [token] : []),
  ];
}

/** @throws MeshError `config-invalid` with the line of each key that restricts something and has no value */
export function assertNoBlankRestriction({ file = '', text = '', blanks = [] }: LoadedConfig): void {
  const paths = blanks.filter((path) => isRestriction(SettingsSchema, path));
  if (paths.length === 0) return;
  const { lineOf } = parseConfig(text, file);
  throw invalidConfigError(
    paths.map((path) => ({
      source: { from: 'file', file, line: lineOf(path) },
      key: formatPath(path),
      text: BLANK_MESSAGE,
    })),
  );
}

function checkBlank(path: readonly PropertyKey[]): Concern[] {
  if (!isRestriction(SettingsSchema, path)) return [];
  const problem = `${formatPath(path)} has no value, so its default applies, which may allow more than intended`;
  return [warning(problem, 'Set a value, or delete the key.')];
}

function checkHosts({ mesh, http, border }: Settings): Concern[] {
  const check = (fix: string, keys: Record<string, readonly { readonly host: string }[]>) =>
    Object.entries(keys).flatMap(([key, addresses]) =>
      addresses
        .filter(({ host }) => isSwitchWord(host))
        .map(({ host }) => warning(`${key}: ${host} is read as a host name, not as a switch`, fix)),
    );
  const listening = { 'mesh.host': [mesh], 'http.host': [http], 'border.host': [border] };
  const dialled = {
    'mesh.expose': mesh.expose ? [mesh.expose] : [],
    'mesh.join': mesh.join,
    'border.announce': border.announce,
  };
  return [
    ...check('Write an address, such as 127.0.0.1 to accept only this machine.', listening),
    ...check('Write a host name, or off.', dialled),
  ];
}

function checkTimeZones({ routes }: Settings): Concern[] {
  return routes.flatMap(({ schedule }, at) => {
    if (schedule === undefined || !isAmbiguousZone(schedule.timeZone)) return [];
    const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: schedule.timeZone }).resolvedOptions();
    const problem = `routes[${at}].schedule.timeZone: ${schedule.timeZone} is ambiguous, and is read as ${timeZone}`;
    return warning(problem, 'Write a time zone like Europe/London.');
  });
}

function checkPasswords(key: string, secrets: readonly Secret[]): Concern[] {
  const fix = 'Replace it with the output of `openssl rand -hex 32`.';
  return secrets.some((each) => isSwitchWord(each.reveal())) ? [warning(`${key} has a weak secret`, fix)] : [];
}
