import type { Argv } from 'yargs';
import { FEATURED_HEADINGS, type HelpTopic, type Operand, type Option } from '../command.ts';
import { TOPICS } from '../commands.ts';
import { type CommandNode, loadOptions, ROOT } from './command-tree.ts';
import { createYargs, HELP_OPTION } from './grammar.ts';

const EXIT_CODES =
  'Exit codes: 0 ok, 1 failed, 2 usage, 3 not found, 4 not allowed, 5 daemon down, 6 review incomplete.';

/** Renders the help with a separate yargs instance, in which an option's name includes its placeholder: `--config FILE`. */
export async function renderHelp(node: CommandNode, width: number, showsAll: boolean): Promise<string> {
  const help = createYargs().wrap(width).updateStrings({ 'Positionals:': 'Arguments:' });
  if (node === ROOT) describeProgram(help, showsAll);
  else describeCommand(help, node, await loadOptions(node.command));
  return `${await help.getHelp()}\n`;
}

/** yargs cannot group commands, so the topics are an epilogue, where a tab separates columns. */
function describeProgram(help: Argv, showsAll: boolean): void {
  help.usage(`${ROOT.summary}.\n\nUsage: $0 COMMAND [OPTIONS]`);
  for (const { title, table } of showsAll ? TOPICS : listFeaturedTopics()) {
    const rows = table.filter(({ name }) => !name.includes(' ')).map(({ name, summary }) => `  ${name}  \t${summary}`);
    help.epilogue([`${title}:`, ...rows, ''].join('\n'));
  }
  help.epilogue('Run `$0 COMMAND --help` for subcommands, options and examples.');
  help.epilogue(showsAll ? EXIT_CODES : `Run \`$0 --help --all\` for all ${ROOT.children.length} commands.`);
}

function listFeaturedTopics(): HelpTopic[] {
  const rows = TOPICS.flatMap(({ table }) => table);
  return Object.entries(FEATURED_HEADINGS).map(([key, title]) => ({
    title,
    table: rows.filter(({ featured }) => featured === key),
  }));
}

function describeCommand(help: Argv, node: CommandNode, options: readonly Option[]): void {
  const { path, summary, command, children } = node;
  const usage = `Usage: $0 ${formatUsage(node, options)}`.trim();
  help.scriptName(`mindmesh ${path}`).usage([usage, `${summary}.`, command?.about ?? []].flat().join('\n\n'));
  for (const child of children) {
    help.command([child.names.join('|'), ...listPlaceholders(child)].join(' '), child.summary);
  }
  for (const operand of command?.operands ?? []) {
    help.positional(operand.name.toUpperCase(), { describe: getOperandHelp(operand) });
  }
  for (const option of [...options, HELP_OPTION]) {
    help.option(formatOptionName(option), { alias: option.short, describe: getOptionHelp(option) });
  }
  // A column for the description would break long command lines.
  for (const [line, what] of command?.examples ?? []) help.example(`# ${what}`, '').example(line, '');
}

/** What follows the command's name: `EVENT [SLOT] [OPTIONS]`. */
export function formatUsage(node: CommandNode, options: readonly Option[]): string {
  return [...listPlaceholders(node), ...(options.length > 0 ? ['[OPTIONS]'] : [])].join(' ');
}

export function formatOptionName({ name, type, value }: Option): string {
  return type === 'switch' ? name : `${name} ${value ?? name.toUpperCase()}`;
}

export function getOptionHelp({ type, help, choices, fallback }: Option): string {
  const notes = [choices?.join(', '), type === 'list' ? 'repeatable' : undefined, fallback && `default: ${fallback}`];
  return addNotes(help, notes);
}

export function getOperandHelp({ help, choices }: Operand): string {
  return addNotes(help, [choices?.join(', ')]);
}

function listPlaceholders({ command }: CommandNode): string[] {
  if (command === undefined) return ['COMMAND'];
  return (command.operands ?? []).map(({ name, required, many }) => {
    const placeholder = `${name.toUpperCase()}${many ? '…' : ''}`;
    return required ? placeholder : `[${placeholder}]`;
  });
}

function addNotes(text: string, notes: readonly (string | undefined)[]): string {
  const given = notes.filter((note) => note !== undefined);
  return given.length === 0 ? text : `${text} (${given.join('; ')})`;
}
