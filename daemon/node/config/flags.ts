import { SECTIONS } from './config.ts';
import type { Setting } from './merge.ts';
import type { Flag, ProcessContext } from './section.ts';

/** Every command line option that sets a key. */
export const FLAGS: readonly Flag[] = SECTIONS.flatMap(({ flags }) => flags);

/** Values from the command line, by the name of the flag. */
export type FlagValues = Readonly<Record<string, string | readonly string[] | undefined>>;

export function readFlags(values: FlagValues, context: ProcessContext): Setting[] {
  return FLAGS.flatMap((flag): Setting[] => {
    const value = values[flag.name];
    if (value === undefined) return [];
    const texts = typeof value === 'string' ? [value] : value;
    const parsed = texts.map((text) => flag.parse(text, context));
    const source = { from: 'flag', name: flag.name } as const;
    return [{ key: flag.key, value: flag.many ? parsed : parsed.at(-1), source }];
  });
}
