import { MeshError } from '#protocols/errors.ts';

/** As the first argument, requests completions for the rest. Defined by yargs, and used by installed shell scripts. */
export const COMPLETION_FLAG = '--get-yargs-completions';

/** Parsed command-line values, by option or operand name. */
export type Args = Readonly<Record<string, unknown>>;

export function getString(args: Args, name: string): string | undefined {
  const value = args[name];
  // If an option is given twice, the last one wins, as for configuration flags.
  const last: unknown = Array.isArray(value) ? value.at(-1) : value;
  return last === undefined || last === null ? undefined : String(last);
}

export function isOn(args: Args, name: string): boolean {
  return args[name] === true;
}

export function getList(args: Args, name: string): string[] {
  const value = args[name];
  if (value === undefined) return [];
  return (Array.isArray(value) ? value : [value]).map(String);
}

export function usageError(problem: string, options?: ErrorOptions): MeshError {
  return new MeshError('usage', { problem }, options);
}
