import { describeFailure } from '../ecosystem.ts';

/** What one run of Maven or Gradle installs. */
export interface BuildTarget {
  /** Directory of the build. */
  readonly root: string;
  /** Relative to the root. Undefined: all modules. */
  readonly module?: string;
  readonly env: Readonly<Record<string, string>>;
}

export interface BuildOutcome {
  readonly problem?: string;
  readonly note?: string;
}

const MAX_CAUSE_LINES = 12;

/** @param at where the cause begins, which a long trace may follow; -1 if that is unknown */
export function describeCause(command: string, folder: string, output: string, at: number): string {
  if (at === -1) return describeFailure(command, folder, { output });
  const lines = output.slice(at).replaceAll('-> [Help 1]', '').split('\n', MAX_CAUSE_LINES);
  const notes = new Set(output.match(/^mindmesh: .*/gm));
  return describeFailure(command, folder, {
    output: [...lines.filter((line) => !notes.has(line)), ...notes].join('\n'),
  });
}
