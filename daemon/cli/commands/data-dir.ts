import { givenPath } from '../../config/paths.ts';
import { defaultPlacesIn, type NodePlaces, placesOf } from '../../config/places.ts';
import { type Args, textOf } from '../args.ts';
import { settingsOf } from '../config-flags.ts';
import type { Terminal } from '../terminal.ts';

/** Returns where a stopped node keeps its state: `--data-dir`, which also holds the keys, else the configured places. */
export async function dataPlaceOf(args: Args, terminal: Pick<Terminal, 'cwd' | 'env'>): Promise<NodePlaces> {
  const given = textOf(args, 'data-dir');
  if (given === undefined) return placesOf((await settingsOf(args, terminal)).settings);
  return defaultPlacesIn(givenPath(given, terminal));
}
