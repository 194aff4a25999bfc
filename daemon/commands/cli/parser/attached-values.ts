import type { Option } from '../command.ts';

/**
 * Rewrites `-ojson` and `-Alapp=web` as kubectl reads them, because yargs takes each letter for an option. The letters
 * before the first option with a value stay a group of switches.
 * @param hasSecret an operand is a secret that may continue with a dash, so an error must not quote it as a value
 */
export function splitAttachedValues(argv: readonly string[], options: readonly Option[], hasSecret: boolean): string[] {
  const switches = options.flatMap(({ type, short = '' }) => (type === 'switch' ? short : [])).join('');
  const attached = new RegExp(`^-([${switches}]*)([A-Za-z])([^=].*)$`, 's');
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  return argv.flatMap((word, at) => {
    const [, group = '', letter, value = ''] = (at < end && attached.exec(word)) || [];
    const option = letter && options.find(({ type, short }) => type !== 'switch' && short === letter);
    if (!option || (hasSecret && !option.choices?.includes(value))) return word;
    return [...(group ? [`-${group}`] : []), `--${option.name}=${value}`];
  });
}
