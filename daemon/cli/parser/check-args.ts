import { type Args, getList, getString, usageError } from '../args.ts';
import type { Command, Option } from '../command.ts';

/** Checks what yargs cannot: required operands, which may follow `--`, and the form of values. @throws MeshError `usage` */
export function checkArgs({ name, operands = [] }: Command, options: readonly Option[], args: Args): void {
  const missing = operands.find((operand) => operand.required && getString(args, operand.name) === undefined);
  if (missing !== undefined) throw usageError(`${name} requires ${missing.name.toUpperCase()}: ${missing.help}`);
  for (const option of options) {
    for (const value of getList(args, option.name)) {
      if (value === '') throw usageError(`--${option.name} requires a value`);
      if (option.type === 'number' && !/^\d+$/.test(value))
        throw usageError(`--${option.name} takes a number, not ${value}`);
    }
  }
}
