import type { FileKind, Flaw, Pull } from './plan.ts';

/** The lines that the scripted model reports. */
export const FLAWS: Readonly<Record<Flaw, { readonly code: string; readonly title: string }>> = {
  high: { code: 'strcpy(buffer, request->name);', title: 'A long name overflows the buffer' },
  medium: { code: 'if (error) return error; /* holds the lock */', title: 'An error leaves the lock held' },
};
/** The line that replaces a flaw. */
export const FIX = 'handle_safely(request);';
const PUSHES_UNTIL_FIX = 2;

const FORMATS: Readonly<Record<FileKind, { path(name: string): string; line(name: string): string }>> = {
  code: { path: (name) => `src/${name}.c`, line: (name) => `int ${name}(int x) { return scale(x) + 1; }` },
  test: { path: (name) => `tests/${name}.c`, line: (name) => `CHECK(run_case("${name}") == EXPECTED_OK);` },
  data: { path: (name) => `tests/${name}.json`, line: (name) => `{ "vector": "${name}" },` },
  doc: { path: (name) => `doc/${name}.md`, line: (name) => `The option ${name} is described in this line.` },
  build: { path: (name) => `cmake/${name}.cmake`, line: (name) => `option(${name} "" OFF)` },
  workflow: { path: (name) => `.github/workflows/${name}.yml`, line: (name) => `${name}: enabled` },
};

/** Returns the files of a pull request. @param pushes the number of lines that each push so far has added */
export function buildFiles({ name, files, flaw }: Pull, pushes: readonly number[]): Record<string, string> {
  const entries = files.map(({ kind, lines }, i) => {
    // The pushes take turns at the files.
    const length = pushes.reduce((sum, added, push) => sum + (push % files.length === i ? added : 0), lines);
    const rows = Array.from({ length }, (_, row) => FORMATS[kind].line(`${name}_${i}_${row}`));
    if (flaw !== undefined && i === 0) rows.unshift(pushes.length < PUSHES_UNTIL_FIX ? FLAWS[flaw].code : FIX);
    return [FORMATS[kind].path(`${name}_${i}`), `${rows.join('\n')}\n`];
  });
  return Object.fromEntries(entries);
}

export function buildProse(length: number): string {
  return ''.padEnd(length, 'People explain their change and ask about it. ');
}
