import { LESSON_ID_DIGITS } from '../../protocols/records/lesson-record.ts';
import { findCommandLines } from '../text/markdown/command-lines.ts';
import { isHashPrefix, MIN_HASH_PREFIX } from './text-hash.ts';

/** A command that a member gives the mesh in a comment, on a line of its own: `/mindmesh …`. */
export type CommentCommand =
  | { readonly name: 'ok'; readonly hash?: string }
  | { readonly name: 'deny'; readonly hash?: string; readonly reason?: string }
  | { readonly name: 'pause' | 'resume' | 'cancel' }
  | { readonly name: 'steer'; readonly text: string }
  /** Asks for a review of what is new, or of the whole change. */
  | { readonly name: 'review'; readonly isFull: boolean }
  /** Asks why the pull request has no review. */
  | { readonly name: 'why' }
  /** The question is the whole comment, so it may continue on the next lines. */
  | { readonly name: 'ask' }
  /** Asks for a change to the pull request. The request is the whole comment; `hasText`: this line has some of it. */
  | { readonly name: 'fix'; readonly hasText: boolean }
  /** Asks for a test that shows the finding of this thread, or each open finding. */
  | { readonly name: 'prove' }
  /** Deletes a lesson of the repository. */
  | { readonly name: 'forget'; readonly id: string };

/** Commands that the routes send to a general, which answers later. */
const REQUESTS = ['review', 'why', 'ask', 'fix', 'prove'] as const;
export type AgentRequest = Extract<CommentCommand, { name: (typeof REQUESTS)[number] }>;

/** A comment with more commands than this is not meant for the mesh. */
const MAX_COMMANDS = 5;
const MAX_TEXT_CHARS = 4_000;

const COMMAND =
  /^\/mindmesh[ \t]+(ok|deny|pause|resume|cancel|steer|review|why|ask|fix|prove|forget)(?:[ \t]+(\S.*?))?[ \t]*$/;
const HELP = /^\/mindmesh[ \t]+help\s*$/;
const LESSON_ID = new RegExp(`^[0-9a-f]{${LESSON_ID_DIGITS}}$`, 'i');

/**
 * Returns the commands of a comment in order. Only lines that GitHub renders as the author's own text count, and only
 * in exactly the documented form: `/mindmesh ok with it` approves nothing.
 */
export function parseCommands(text: string): readonly CommentCommand[] {
  return findCommandLines(text)
    .flatMap((line) => parseCommand(line) ?? [])
    .slice(0, MAX_COMMANDS);
}

export function isAgentRequest(command: CommentCommand): command is AgentRequest {
  return REQUESTS.some((name) => name === command.name);
}

/** Whether the comment addresses the mesh, with a valid command or not. */
export function isAddressed(text: string): boolean {
  return findCommandLines(text).length > 0;
}

/** `/mindmesh help` changes nothing, so it is not a `CommentCommand`. */
export function asksForHelp(text: string): boolean {
  return findCommandLines(text).some((line) => HELP.test(line));
}

/** Returns the first line that addresses the mesh but is not a valid command, such as `/mindmesh aprove`. */
export function findMisspeltCommand(text: string): string | undefined {
  return findCommandLines(text).find((line) => parseCommand(line) === undefined && !HELP.test(line));
}

/** Whether the comment only addresses the mesh, and says nothing about the issue. */
export function isOnlyCommands(text: string): boolean {
  const isCommandLine = (line: string) => /^\s*(?:$|\/mindmesh)/.test(line);
  return text.split('\n').every(isCommandLine) && isAddressed(text);
}

function parseCommand(line: string): CommentCommand | undefined {
  const [, name, args = ''] = COMMAND.exec(line) ?? [];
  switch (name) {
    case 'ok':
      return parseOk(args);
    case 'deny':
      return parseDeny(args);
    case 'pause':
    case 'resume':
    case 'cancel':
    case 'why':
    case 'prove':
      return args === '' ? { name } : undefined;
    case 'steer':
      return args === '' ? undefined : { name, text: args.slice(0, MAX_TEXT_CHARS) };
    case 'review':
      return args === '' || args === 'full' ? { name, isFull: args === 'full' } : undefined;
    case 'ask':
      return args === '' ? undefined : { name };
    case 'fix':
      return { name, hasText: args !== '' };
    case 'forget':
      return LESSON_ID.test(args) ? { name, id: args.toLowerCase() } : undefined;
    default:
      return undefined;
  }
}

function parseOk(args: string): CommentCommand | undefined {
  if (args === '') return { name: 'ok' };
  const hash = args.toLowerCase();
  return isHashPrefix(hash) ? { name: 'ok', hash } : undefined;
}

function parseDeny(args: string): CommentCommand {
  const [first = '', ...more] = args.split(/[ \t]+/);
  // A word such as `defaced` looks like a short hash and is read as one: that denies no more than its writer meant.
  const hash = first.toLowerCase();
  const hasHash = first.length >= MIN_HASH_PREFIX && isHashPrefix(hash);
  const reason = (hasHash ? more.join(' ') : args).slice(0, MAX_TEXT_CHARS);
  return { name: 'deny', ...(hasHash && { hash }), ...(reason !== '' && { reason }) };
}
