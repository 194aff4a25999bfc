import yargs, { type Argv } from 'yargs';
import { usageError } from '../args.ts';
import type { Option } from '../command.ts';
import { type CommandNode, ROOT } from './command-tree.ts';

export const HELP_OPTION: Option = { name: 'help', short: 'h', type: 'switch', help: 'show this help' };

export const OPTIONS_FIRST = 'options must come after the command, e.g. `mindmesh status -o json`';

/** Returns a yargs that throws instead of printing or exiting, and that needs no files beside the bundle. */
export function createYargs(): Argv {
  return (
    yargs()
      .scriptName('mindmesh')
      // No file translates this locale, so the built-in English texts apply.
      .locale('mindmesh')
      // The built-in handling would treat the last operand of `sessions steer ID help` as a request for help.
      .help(false)
      .version(false)
      .wrap(null)
      .exitProcess(false)
      .fail(false)
  );
}

/**
 * Declares the command tree to yargs.
 * @param target the node that the leading words select
 * @param options the options of the target; no others are needed
 */
export function createParser(target: CommandNode, options: readonly Option[]): Argv {
  const declare = (parser: Argv, node: CommandNode): Argv => {
    // `events -n 5 tail`
    if (target.children.includes(node)) throw usageError(OPTIONS_FIRST);
    for (const child of node.children) {
      const [name, ...aliases] = child.names;
      // Optional to yargs, which does not count operands after `--`.
      const operands = (child.command?.operands ?? []).map(({ name, many }) => `[${name}${many ? '..' : ''}]`);
      parser.command([[name, ...operands].join(' '), ...aliases], child.summary, (inner) => declare(inner, child));
    }
    if (node !== target) return parser;
    for (const option of [...options, HELP_OPTION]) declareOption(parser, option);
    // As options, because `positional` cannot set `nargs`.
    for (const { name, choices } of node.command?.operands ?? []) {
      parser.option(name, { ...ONE_VALUE, choices, hidden: true });
    }
    return parser;
  };
  return declare(createYargs(), ROOT).strictCommands().strictOptions().parserConfiguration({
    'boolean-negation': false,
    'camel-case-expansion': false,
    'dot-notation': false,
    'parse-numbers': false,
    'parse-positional-numbers': false,
    'populate--': true,
  });
}

/** With `nargs`, a value may be `-` (standard input). A repeated option becomes an array. */
const ONE_VALUE = { type: 'string', nargs: 1 } as const;

function declareOption(parser: Argv, { name, short, type, help, choices }: Option): void {
  const value = type === 'switch' ? ({ type: 'boolean' } as const) : ONE_VALUE;
  parser.option(name, { ...value, alias: short, describe: help, choices });
}
