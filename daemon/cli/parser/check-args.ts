import { type Args, listOf, textOf, usageError } from '../args.ts';
import type { Command, Option } from '../command.ts';

/** Checks the values against the command table. @throws MeshError `usage` that says what is valid */
export function checkArgs({ name, operands = [] }: Command, options: readonly Option[], args: Args): void {
  for (const operand of operands) {
    const value = textOf(args, operand.name);
    const called = operand.name.toUpperCase();
    if (value === undefined && operand.required) throw usageError(`${name} requires ${called}: ${operand.help}`);
    if (value !== undefined) checkChoice(called, value, operand.choices);
  }
  for (const option of options) {
    for (const value of option.type === 'switch' ? [] : listOf(args, option.name)) {
      checkChoice(`--${option.name}`, value, option.choices);
      if (value === '') throw usageError(`--${option.name} requires a value`);
      if (option.type === 'number' && !/^\d+$/.test(value))
        throw usageError(`--${option.name} takes a number, not ${value}`);
    }
  }
}

function checkChoice(called: string, value: string, choices?: readonly string[]): void {
  if (choices === undefined || choices.includes(value)) return;
  throw usageError(`${called} takes ${choices.join(', ')}; not ${value}`);
}
