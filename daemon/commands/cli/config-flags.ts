import { FLAGS, type FlagValues } from '../../node/config/flags.ts';
import { type LoadOptions, loadConfig, loadSettings } from '../../node/config/load.ts';
import { type Args, getList, getString } from './args.ts';
import type { Option } from './command.ts';
import type { Terminal } from './terminal.ts';

/** The flags of the configuration as options of a command. */
export const CONFIG_OPTIONS: readonly Option[] = FLAGS.map(({ name, value, help, many }) => ({
  name,
  value,
  help,
  type: many ? 'list' : 'text',
}));

type CliEnvironment = Pick<Terminal, 'env' | 'cwd'>;

export const loadCliSettings = (args: Args, environment: CliEnvironment) =>
  loadSettings(toLoadOptions(args, environment));
export const loadCliConfig = (args: Args, environment: CliEnvironment) => loadConfig(toLoadOptions(args, environment));

export function toLoadOptions(args: Args, { env, cwd }: CliEnvironment): LoadOptions {
  const entries = FLAGS.flatMap(({ name, many }): [string, string | string[]][] => {
    const text = getString(args, name);
    return text === undefined ? [] : [[name, many ? getList(args, name) : text]];
  });
  const flags: FlagValues = Object.fromEntries(entries);
  const file = getString(args, 'config');
  return { env, cwd, flags, file };
}
