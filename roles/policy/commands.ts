import type { MeshEvent } from '#protocols/events/event.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { findCommandLines } from '../text/markdown/command-lines.ts';
import { type ApproverOptions, canApprove } from './approvers.ts';
import type { CommandArguments } from './command-arguments.ts';
import {
  COMMAND_NAMES,
  type COMMANDS,
  type CommandName,
  type CommandPlace,
  getCommandRow,
  worksIn,
} from './command-table.ts';

export type CommandOf<Name extends CommandName> = {
  [N in Name]: { readonly name: N } & CommandArguments[N];
}[Name];

/** A command that a person gives the mesh in a comment, on a line of its own. `help` changes nothing, and is none. */
export type CommentCommand = CommandOf<Exclude<CommandName, 'help'>>;

type RoutedName = { [N in CommandName]: (typeof COMMANDS)[N] extends { match: object } ? N : never }[CommandName];

type CommentEvent = Pick<MeshEvent, 'kind' | 'data'>;

/** A comment with more commands than this is not meant for the mesh. */
export const MAX_COMMANDS = 5;

const COMMAND = /^\/mindmesh[ \t]+([a-z][a-z0-9-]*)(?:[ \t]+(\S.*))?$/;

/**
 * Returns the commands of a comment in order. Only lines that GitHub renders as the author's own text count, and only
 * in exactly the documented form: `/mindmesh ok with it` approves nothing.
 */
export function parseCommands(text: string): readonly CommentCommand[] {
  return findCommandLines(text)
    .flatMap((line) => parseCommand(line) ?? [])
    .filter((command) => command.name !== 'help')
    .slice(0, MAX_COMMANDS);
}

/** Whether the routes send the command to a general, which answers later. */
export function isRouted(command: CommentCommand): command is CommandOf<RoutedName> {
  return getCommandRow(command.name).match !== undefined;
}

/** Returns where a new comment was written. Undefined for every other event, such as an edit or a review. */
export function getCommentPlace({ kind, data }: CommentEvent): CommandPlace | undefined {
  if (data.comment === undefined) return undefined;
  if (kind === 'issue_commented') return 'issue';
  const isOnPull = data.pullRequest !== undefined || data.issue?.isPullRequest === true;
  return isOnPull && (kind === 'pr_commented' || kind === 'review_commented') ? 'pull request' : undefined;
}

/** Returns the commands of a new comment that work where it was written, whoever wrote it. */
export function listEventCommands(event: CommentEvent): readonly CommentCommand[] {
  const place = getCommentPlace(event);
  if (place === undefined) return [];
  return parseCommands(event.data.comment?.body ?? '').filter(({ name }) => worksIn(place, getCommandRow(name)));
}

/** Like `listEventCommands`, for one name. */
export function findCommands<Name extends CommentCommand['name']>(
  event: CommentEvent,
  wanted: Name,
): readonly Extract<CommentCommand, { name: Name }>[] {
  return listEventCommands(event).filter(
    (each): each is Extract<CommentCommand, { name: Name }> => each.name === wanted,
  );
}

/**
 * Whether the author of an event's comment or review may use a command.
 * @param permission their permission as the forge reports it; undefined if it was not asked
 */
export function canUseCommand(
  name: CommandName,
  event: MeshEvent,
  options: ApproverOptions = {},
  permission?: Permission,
): boolean {
  const { review, comment = review, issue, pullRequest } = event.data;
  if (comment === undefined) return false;
  if (canApprove(event, comment, options, permission)) return true;
  const isAuthor = getCommentPlace(event) !== 'issue' && (pullRequest ?? issue)?.author === event.actor;
  return getCommandRow(name).who === 'authors' && isAuthor && isByWriter(event, options, permission);
}

/** Whether a person with write permission wrote the comment or review. @param permission see `canUseCommand` */
export function isByWriter(event: MeshEvent, options: ApproverOptions, permission: Permission | undefined): boolean {
  const { review, comment = review } = event.data;
  const by = ['owner', 'member', 'collaborator'] as const;
  return comment !== undefined && canApprove(event, comment, { ...options, by }, permission);
}

/** Returns the word after each `/mindmesh` of a new comment. The command of a Markdown general takes any text. */
export function listCommandWords(event: CommentEvent): string[] {
  const text = (getCommentPlace(event) && event.data.comment?.body) ?? '';
  return findCommandLines(text).flatMap((line) => parseWord(line) ?? []);
}

/** Whether a new comment addresses the mesh. */
export function isCommandComment(event: CommentEvent): boolean {
  return getCommentPlace(event) !== undefined && isAddressed(event.data.comment?.body ?? '');
}

/** Whether the comment addresses the mesh, with a valid command or not. */
export function isAddressed(text: string): boolean {
  return findCommandLines(text).length > 0;
}

export function asksForHelp(text: string): boolean {
  return findCommandLines(text).some((line) => parseCommand(line)?.name === 'help');
}

/** Returns the first line that addresses the mesh but is not a valid command, such as `/mindmesh aprove`. */
export function findMisspeltCommand(
  text: string,
  defined: readonly { readonly name: string }[] = [],
): string | undefined {
  const isDefined = (line: string) => defined.some(({ name }) => name === parseWord(line));
  return findCommandLines(text).find((line) => parseCommand(line) === undefined && !isDefined(line));
}

/** Whether the comment only addresses the mesh, and says nothing about the issue. */
export function isOnlyCommands(text: string): boolean {
  const isCommandLine = (line: string) => /^\s*(?:$|\/mindmesh)/.test(line);
  return text.split('\n').every(isCommandLine) && isAddressed(text);
}

function parseWord(line: string): string | undefined {
  return COMMAND.exec(line.trimEnd())?.[1];
}

function parseCommand(line: string): CommandOf<CommandName> | undefined {
  const [, word, args = ''] = COMMAND.exec(line.trimEnd()) ?? [];
  const name = COMMAND_NAMES.find((each) => each === word);
  const parsed = name && getCommandRow(name).parse(args);
  // The table ties each name to its arguments, but TypeScript cannot follow that through the union.
  return parsed && ({ name, ...parsed } as CommandOf<CommandName>);
}
