import type { MeshError } from '#protocols/errors.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import { listAllKeys, listSettableKeys } from '../../../../node/config/keys.ts';
import { buildConfigRows } from '../../../../node/config/view.ts';
import { getString, usageError } from '../../args.ts';
import { resolveConfigTarget } from '../../client/service.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { buildKeyView, keyRendering } from './config-view.ts';

/** Explains one key: its meaning, where its value came from, and what may set it. */
export const run: CommandHandler = async (args, terminal) => {
  const key = getString(args, 'key') ?? '';
  const info = listAllKeys().find((each) => each.key === key);
  if (info === undefined) throw unknownKeyError(key);
  const target = await resolveConfigTarget(args, terminal);
  const { settings, sources } = await loadCliSettings(target.args, target.environment);
  const row = buildConfigRows(settings, sources).find((each) => each.key === key);
  await print(buildKeyView(info, row), keyRendering, args, terminal);
  return EXIT.ok;
};

function unknownKeyError(key: string): MeshError {
  const known = listSettableKeys().map((each) => each.key);
  const below = known.filter((each) => each.startsWith(`${key}.`));
  const guess = findNearest(key, known) ?? known.find((each) => each.endsWith(`.${key}`));
  const hint =
    below.length > 0
      ? `; the keys in this section are ${below.join(', ')}`
      : guess === undefined
        ? ''
        : `; did you mean ${guess}?`;
  return usageError(`${key} is not a configuration key${hint}`);
}
