// Renders docs/commands.md from the command tree that `--help` uses.
import type { Command, Option } from '../../../daemon/commands/cli/command.ts';
import {
  BY,
  CURSOR,
  DAEMON_OPTIONS,
  LIMIT,
  QUERY_OPTIONS,
  WATCHABLE_QUERY_OPTIONS,
} from '../../../daemon/commands/cli/commands/options.ts';
import { TOPICS } from '../../../daemon/commands/cli/commands.ts';
import { EXIT, REVIEW_EXIT } from '../../../daemon/commands/cli/exit-codes.ts';
import { type CommandNode, findNode } from '../../../daemon/commands/cli/parser/command-tree.ts';
import {
  formatOptionName,
  formatUsage,
  getOperandHelp,
  getOptionHelp,
} from '../../../daemon/commands/cli/parser/help.ts';
import { inlineCode, renderTable, toMarkdown } from '../../../daemon/node/config/markdown.ts';
import { areEventKinds } from '../../../daemon/node/config/reference.ts';

const COMMON_OPTIONS: readonly Option[] = [...WATCHABLE_QUERY_OPTIONS, LIMIT, CURSOR, BY];

/** The largest group comes first, because a command names the first one that it takes whole. */
const OPTION_GROUPS: readonly (readonly [name: string, options: readonly Option[]])[] = [
  ['watch options', WATCHABLE_QUERY_OPTIONS],
  ['query options', QUERY_OPTIONS],
  ['connection options', DAEMON_OPTIONS],
];

const AND = new Intl.ListFormat('en-GB');

const EXIT_CODES = { ...EXIT, ...REVIEW_EXIT };
const EXIT_MEANINGS: Readonly<Record<string, string>> = {
  ok: 'The command succeeded.',
  failed: 'The command failed, or a check found a problem.',
  usage: 'The command line or the configuration is invalid.',
  notFound: 'The event, run or other object was not found.',
  notAllowed: 'The token was rejected, or you do not have permission.',
  daemonDown: 'The node is not running or is unreachable.',
  incomplete:
    'A review, backtest or diagnosis is incomplete, a review could not be posted, or a question was not answered.',
  interrupted: 'You interrupted `review`, `backtest`, `diagnose` or `init` with Ctrl-C.',
} satisfies Record<keyof typeof EXIT_CODES, string>;

const INTRODUCTION = `# Commands

This page lists every command of \`mindmesh\`. In a terminal, \`mindmesh --help\` lists the most common ones,
\`mindmesh --help --all\` lists all, and \`mindmesh COMMAND --help\` shows the same text as this page.

Options come after the command, as in \`mindmesh status -o json\`. Every list accepts both \`ls\` and \`list\`. In a terminal,
tables show only the end of a long id, and every command accepts that short form.`;

const CONNECTING = `Most commands query a running node, also called the daemon. They find it without options if it is configured in the
current directory, was started by \`mindmesh dev\`, or runs as the service of this machine. To query a remote node, pass
\`--api-url\` and set \`MINDMESH_TOKEN\` to a [token](people.md#access).`;

export function renderCommands(): string {
  const topics = TOPICS.map(({ title, table }) => ({
    title,
    nodes: table.map(({ name }) => findNode(name.split(' '))),
  }));
  const overview = topics.map(({ title, nodes }) => {
    const links = nodes.filter(({ path }) => !path.includes(' ')).map(linkTo);
    return [`[${title}](#${toAnchor(title)})`, links.join(', ')];
  });
  const exits = Object.entries(EXIT_CODES).map(([name, code]) => [String(code), EXIT_MEANINGS[name] ?? '']);
  const blocks = [
    INTRODUCTION,
    renderTable(['Topic', 'Commands'], overview),
    '## Common options',
    CONNECTING,
    renderOptions(COMMON_OPTIONS),
    'Each command below says which of these options it takes. Most take one of three groups:',
    renderTable(
      ['Group', 'Options'],
      OPTION_GROUPS.toReversed().map(([name, options]) => [name, options.map(formatFlag).join(', ')]),
    ),
    '## Exit codes',
    renderTable(['Code', 'Meaning'], exits),
    '[Errors](errors.md) lists the error messages and their fixes.',
    ...topics.flatMap(({ title, nodes }) => [`## ${title}`, ...nodes.flatMap(renderNode)]),
    '<!-- Generated from daemon/commands/cli by scripts/generate/commands.ts: change the command tables there. -->',
  ];
  return `${blocks.join('\n\n')}\n`;
}

function renderNode(node: CommandNode): string[] {
  const { path, summary, command, children } = node;
  const subcommands = children
    .filter((child) => command === undefined || child.command !== command)
    .map((child) => [linkTo(child), toMarkdown(child.summary)]);
  return [
    `### mindmesh ${path}`,
    `${toMarkdown(summary)}.`,
    fence('text', `mindmesh ${path} ${formatUsage(node, command?.options ?? [])}`.trim()),
    command === undefined ? [] : renderDetails(command),
    subcommands.length > 0 ? renderTable(['Subcommand', 'Description'], subcommands) : [],
  ].flat();
}

function renderDetails({ about, operands = [], options = [], takesConfig, examples = [] }: Command): string[] {
  const operandRows = operands.map((each) => [inlineCode(each.name.toUpperCase()), toMarkdown(getOperandHelp(each))]);
  const own = options.filter((option) => !COMMON_OPTIONS.includes(option));
  const common = options.filter((option) => COMMON_OPTIONS.includes(option));
  return [
    about === undefined ? [] : toMarkdown(about),
    operandRows.length > 0 ? renderTable(['Argument', 'Description'], operandRows) : [],
    own.length > 0 ? renderOptions(own) : [],
    common.length > 0 ? renderCommonOptions(common) : [],
    takesConfig ? 'This command also takes the [configuration flags](configuration.md#flags-of-mindmesh-run).' : [],
    ...examples.map(([line, what]) => [`${toMarkdown(what)}:`, fence('sh', line)]),
  ].flat();
}

function renderCommonOptions(options: readonly Option[]): string {
  const group = OPTION_GROUPS.find(([, members]) => members.every((member) => options.includes(member)));
  const [name, members] = group ?? [];
  const flags = options.filter((option) => !members?.includes(option)).map(formatFlag);
  const parts =
    name === undefined
      ? flags.map((flag) => `[${flag}](#common-options)`)
      : [`the [${name}](#common-options)`, ...flags];
  return `This command takes ${AND.format(parts)}.`;
}

function formatFlag({ name }: Option): string {
  return inlineCode(`--${name}`);
}

function renderOptions(options: readonly Option[]): string {
  const rows = options.map((option) => [
    inlineCode(`${option.short === undefined ? '' : `-${option.short}, `}--${formatOptionName(option)}`),
    areEventKinds(option.choices ?? [])
      ? `${toMarkdown(getOptionHelp({ ...option, choices: undefined }))}; see [Event kinds](configuration.md#event-kinds)`
      : toMarkdown(getOptionHelp(option)),
  ]);
  return renderTable(['Option', 'Description'], rows);
}

function linkTo({ path }: CommandNode): string {
  return `[${inlineCode(path)}](#${toAnchor(`mindmesh ${path}`)})`;
}

function toAnchor(heading: string): string {
  return heading.toLowerCase().replaceAll(' ', '-');
}

function fence(language: string, text: string): string {
  return `\`\`\`${language}\n${text}\n\`\`\``;
}
