const SECTION = /^\[([^\]\n]+)\]/;
const KEY = /^([\w-]+)\s*=\s*(.*)$/;

/**
 * Returns the commands of `[testenv]` as a shell command. tox itself would create environments from the network, and
 * the packages are already installed. Undefined if there are no commands, or if they contain placeholders that only tox
 * can fill in.
 * https://tox.wiki/en/stable/config.html#commands
 */
export function parseToxCommands(ini: string): string | undefined {
  const commands = readIniValue(ini, 'testenv', 'commands')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.replace(/^[-!]\s*/, '').replaceAll(/\{posargs(?::([^{}]*))?\}/g, '$1'))
    .map((line) =>
      line
        .replaceAll('{toxinidir}', '.')
        .replaceAll(/\{env_?python\}/g, 'python3')
        .trim(),
    )
    .map((line) =>
      line.replace(/^(?:python3? -m )?pytest(?= |$)/, 'python3 -m pytest').replace(/^python /, 'python3 '),
    );
  if (commands.length === 0 || commands.some((line) => /[{}\\]|\bpip install\b/.test(line))) return undefined;
  return commands.join(' && ');
}

function readIniValue(ini: string, section: string, key: string): string[] {
  let [isInSection, isInValue] = [false, false];
  const lines: string[] = [];
  for (const line of ini.split(/\r?\n/)) {
    const name = SECTION.exec(line)?.[1];
    if (name !== undefined) isInSection = name.trim() === section;
    const [, found, value = ''] = KEY.exec(line) ?? [];
    if (name !== undefined || found !== undefined) isInValue = isInSection && found === key;
    if (isInValue) lines.push((found === undefined ? line : value).trim());
  }
  return lines;
}
