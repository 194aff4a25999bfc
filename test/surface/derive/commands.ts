import type { Command, Operand, Option } from '../../../daemon/commands/cli/command.ts';
import { COMMANDS } from '../../../daemon/commands/cli/commands.ts';
import { loadOptions } from '../../../daemon/commands/cli/parser/command-tree.ts';
import type { Area } from '../area.ts';
import type { Shape } from '../shape.ts';

/** The command line: operands by position, options by name. */
export async function commandsArea(): Promise<Area> {
  const commands = await Promise.all(COMMANDS.map(async (command) => [command.name, await callOf(command)] as const));
  return { input: Object.fromEntries(commands) };
}

async function callOf(command: Command): Promise<Shape> {
  const operands = (command.operands ?? []).map((operand, i): [string, Shape] => [
    `operand ${i + 1}${operand.required ? '' : '?'}`,
    operandShape(operand),
  ]);
  const options = (await loadOptions(command)).flatMap((option): [string, Shape][] => [
    [`--${option.name}?`, optionShape(option)],
    ...(option.short === undefined ? [] : [[`-${option.short}?`, { oneOf: [`--${option.name}`] }] as [string, Shape]]),
  ]);
  return { fields: Object.fromEntries([...operands, ...options]) };
}

function operandShape({ choices, many }: Operand): Shape {
  const one: Shape = choices === undefined ? 'string' : { oneOf: choices };
  return many ? { list: one } : one;
}

function optionShape({ type, choices, fallback }: Option): Shape {
  // A default of several words is a description of the accepted values.
  const set = fallback === undefined || fallback.includes(' ') ? undefined : { default: fallback };
  if (choices !== undefined) return { oneOf: choices, ...set };
  if (type === 'list') return { list: 'string', ...set };
  const word = ({ text: 'string', number: 'number', switch: 'boolean' } as const)[type];
  return set === undefined ? word : { type: word, ...set };
}
