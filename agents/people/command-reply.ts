import { MAX_COMMAND_CHARS } from '#protocols/definitions/command.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import { SPECIALIST_NAMES, splitWords } from '#roles/policy/command-arguments.ts';
import { COMMAND_NAMES, type CommandName, getCommandRow, worksIn } from '#roles/policy/command-table.ts';
import { type CommentCommand, isRouted } from '#roles/policy/commands.ts';
import type { LooseCommand } from '#roles/policy/loose-commands.ts';
import { formatCommandList, formatHelp, type UsableCommands } from './command-help.ts';

/** Reply to a comment with commands: a reaction if they were understood and executed, else a text. */
export type CommandReply = { readonly react: '+1' | 'eyes' } | { readonly say: string };

export interface CommentCommands {
  readonly commands: readonly CommentCommand[];
  /** First line that looks like a command and is not one. */
  readonly misspelt?: string;
  /** The reply recommends no other commands. */
  readonly usable: UsableCommands;
  readonly asksForHelp?: boolean;
  /** What `/mindmesh override` or `accept` did, or why it did nothing. */
  readonly overridden?: string;
  /** Whether the comment approved or denied a text. */
  readonly isDecisionRecorded: boolean;
  /** Who denied the issue's text, and why, as Markdown. */
  readonly denial?: string;
  /** Ids that the comment asks to forget, and that match no forgotten lesson. */
  readonly unforgotten?: readonly string[];
  /** Code that approves the issue in its current form; absent if nothing can be approved. */
  readonly code?: string;
  /** Why one of the commands has no effect. */
  readonly unmet?: string;
  /** For each command of a Markdown general: why it has no task, or undefined if it has one. */
  readonly defined?: readonly (string | undefined)[];
}

/** For someone who runs the mesh with a token of their personal account. */
export const OWN_ACCOUNT_REPLY: CommandReply = {
  say: 'Commands from this account are ignored, because mindmesh posts as this account or `approvals.never` lists it. Comment from another account, or give mindmesh its own GitHub App or account.',
};

export const UNCONFIRMED_REPLY: CommandReply = {
  say: 'Nothing was done, because your permission in this repository could not be confirmed. Comment again. If that fails too, whoever runs mindmesh must give its orchestrators a credential that can read permissions here.',
};

export function chooseReply(comment: CommentCommands): CommandReply | undefined {
  const { commands, overridden, asksForHelp, usable, defined = [] } = comment;
  const texts = [overridden, findProblem(comment), ...defined, asksForHelp ? formatHelp(usable) : undefined];
  const say = texts.filter((text) => text !== undefined).join('\n\n');
  if (say !== '') return { say };
  return commands.length + defined.length === 0 ? undefined : { react: commands.every(isRouted) ? 'eyes' : '+1' };
}

/** Says how to write a command that did not run because of its form or its place. */
export function explainLooseCommand({ name }: LooseCommand, usable: UsableCommands): string {
  const how = 'Post it in a new comment: at the start of a line, in lower case and without backticks.';
  if (name === undefined) return `The command was not run. ${how} \`/mindmesh help\` lists all commands.`;
  return findObstacle(name, usable) ?? `\`/mindmesh ${name}\` was not run. ${how}`;
}

function findProblem(comment: CommentCommands): string | undefined {
  const { commands, usable, misspelt, isDecisionRecorded, unforgotten = [], code, denial, unmet } = comment;
  if (misspelt !== undefined) return explainMisspelt(misspelt, usable);
  const obstacle = commands.map(({ name }) => findObstacle(name, usable)).find((text) => text !== undefined);
  if (obstacle !== undefined) return obstacle;
  const isApproval = commands.some(({ name }) => name === 'ok');
  if (isApproval && !isDecisionRecorded) return `Nothing was approved. ${describeNextStep(code, denial)}`;
  if (commands.some(({ name }) => name === 'deny') && !isDecisionRecorded)
    return 'Nothing was denied: no pending approval here matches.';
  if (unmet !== undefined || unforgotten.length === 0) return unmet;
  const ids = unforgotten.map((id) => `\`${id}\``).join(', ');
  return `Lesson not found: ${ids}. Run \`mindmesh lessons\` to list this repository’s lessons.`;
}

function explainMisspelt(line: string, usable: UsableCommands): string {
  const [, word] = /^\/mindmesh[ \t]+(\S+)[ \t]+\S/.exec(line) ?? [];
  const name = COMMAND_NAMES.find((each) => each === word);
  const commands = `Commands: ${formatCommandList(usable)}.`;
  if (name === undefined) return `${quoteCommand(line)} is not a command. ${suggestCommand(line, usable)}${commands}`;
  const problem = `The text after \`/mindmesh ${name}\` was not understood.`;
  const isUsable = findObstacle(name, usable) === undefined;
  if (name === 'accept' && isUsable) return `${problem} Copy the whole line, with its codes, from the summary.`;
  if (name !== 'review' || !isUsable) return `${problem} ${commands}`;
  const names = SPECIALIST_NAMES.map((name) => `\`${name}\``).join(', ');
  return `${problem} After \`review\`, write a specialist (${names}), \`full\` or nothing. \`/mindmesh help\` lists all commands.`;
}

function suggestCommand(line: string, { place, names, defined = [] }: UsableCommands): string {
  const [, word = ''] = splitWords(line);
  const known = [...names.filter((name) => worksIn(place, getCommandRow(name))), ...defined.map(({ name }) => name)];
  // `prove` is close to `approve`, for which people need `ok`.
  const nearest = findNearest(word.slice(0, 2 * MAX_COMMAND_CHARS), ['approve', ...known]);
  const isUseful = nearest !== undefined && known.includes(nearest) && !line.trimEnd().endsWith(` ${nearest}`);
  return isUseful ? `Did you mean \`/mindmesh ${nearest}\`? ` : '';
}

/** Explains why this person cannot use a command here. */
function findObstacle(name: CommandName, { place, names }: UsableCommands): string | undefined {
  const row = getCommandRow(name);
  if (!names.includes(name)) return `Only people who may approve can use \`/mindmesh ${name}\`.`;
  if (worksIn(place, row)) return undefined;
  return `\`/mindmesh ${name}\` works on ${row.only}s, not on ${place}s. ${row.elsewhere ?? ''}`.trimEnd();
}

function describeNextStep(code: string | undefined, denial: string | undefined): string {
  if (denial !== undefined)
    return `${denial}\n\nTo approve it despite that, comment \`/mindmesh ok ${code ? `${code} ` : ''}anyway\`.`;
  if (code === undefined) return 'Wait for the comment that asks for approval; it contains the code.';
  return `To approve the current text of this issue, comment \`/mindmesh ok ${code}\`.`;
}

/** Echoes at most one plain word of what a person wrote. */
function quoteCommand(line: string): string {
  const [, name = '', more = ''] = /^\/mindmesh[ \t]+([a-z][a-z0-9-]{0,31})(?![^\s])(.*)$/i.exec(line) ?? [];
  return `\`/mindmesh${name === '' ? '' : ` ${name}`}${more.trim() === '' ? '' : ' …'}\``;
}
