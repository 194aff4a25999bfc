/** How shells, interpreters and package managers report a missing program or package. */
const MISSING_PATTERNS: readonly RegExp[] = [
  /^(?:\/bin\/)?(?:ba|da)?sh: (?:line )?(?:\d+: )?(?:exec: )?([\w@./+-]+): (?:command )?not found$/,
  /^make(?:\[\d+\])?: ([\w@./+-]+): No such file or directory$/,
  /^(?:\/usr\/bin\/)?env: [‘'"]([\w@./+-]+)[’'"]: No such file or directory$/,
  /\bNo module named '?([\w.]+)'?$/,
  /\bCannot find (?:module|package) '([\w@][\w@/.-]*)'/,
  /\bno required module provides package ([\w./~-]+)/,
  /\b(?:cannot find module providing package|missing go\.sum entry for module providing package) ([\w./~-]+)/,
  /^error: no matching package named `([\w-]+)` found/,
  /\bCannot access \S+ \([^)]*\) in offline mode and the artifact (\S+) has not been downloaded/,
  /\bNo cached version of (\S+) available for offline mode/,
  /^go: go\.mod requires (go >= [\d.]+)/,
];
const MAX_LINE_CHARS = 500;

/** Returns the first program or package that an output reports as missing. */
export function findMissingDependency(output: string): string | undefined {
  for (const line of output.split('\n')) {
    const text = line.slice(0, MAX_LINE_CHARS).trimEnd();
    for (const pattern of MISSING_PATTERNS) {
      const found = pattern.exec(text)?.[1];
      if (found !== undefined) return found.replace(/[.:]+$/, '');
    }
  }
  return undefined;
}
