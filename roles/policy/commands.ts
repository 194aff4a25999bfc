import { addressedLines } from '../text/markdown/shown-lines.ts';
import { isHashPrefix, SHORT_HASH } from './text-hash.ts';

/** What a member can say to the mesh in a comment, on a line of its own: `/mindmesh …`. */
export type Command =
  | { readonly name: 'ok'; readonly hash?: string }
  | { readonly name: 'deny'; readonly hash?: string; readonly reason?: string }
  | { readonly name: 'pause' | 'resume' | 'cancel' }
  | { readonly name: 'steer'; readonly text: string }
  /** Asks for a review of what is new, or of the whole change. */
  | { readonly name: 'review'; readonly isFull: boolean }
  /** Asks why the pull request has no review. */
  | { readonly name: 'why' };

/** A comment with more commands than this is not meant for the mesh. */
const MAX_COMMANDS = 5;
const MAX_WORDS = 4_000;

const COMMAND = /^\/mindmesh[ \t]+(ok|deny|pause|resume|cancel|steer|review|why)(?:[ \t]+(\S.*?))?[ \t]*$/;

/**
 * Returns the commands of a comment in their order. Only lines that GitHub shows as the writer's own text count, and only in exactly
 * the documented form: `/mindmesh ok with it` approves nothing.
 */
export function commandsIn(text: string): readonly Command[] {
  return addressedLines(text)
    .flatMap((line) => commandOf(line) ?? [])
    .slice(0, MAX_COMMANDS);
}

/** Whether the comment says something to the mesh, understood or not. */
export function isAddressed(text: string): boolean {
  return addressedLines(text).length > 0;
}

/** Returns the first line that speaks to the mesh and is no command, such as `/mindmesh aprove`. */
export function misspeltIn(text: string): string | undefined {
  return addressedLines(text).find((line) => commandOf(line) === undefined);
}

/** Whether the comment speaks to the mesh alone, and says nothing about the issue. */
export function isOnlyCommands(text: string): boolean {
  const isAddress = (line: string) => /^\s*(?:$|\/mindmesh)/.test(line);
  return text.split('\n').every(isAddress) && isAddressed(text);
}

function commandOf(line: string): Command | undefined {
  const [, name, rest = ''] = COMMAND.exec(line) ?? [];
  switch (name) {
    case 'ok':
      return okOf(rest);
    case 'deny':
      return denyOf(rest);
    case 'pause':
    case 'resume':
    case 'cancel':
    case 'why':
      return rest === '' ? { name } : undefined;
    case 'steer':
      return rest === '' ? undefined : { name, text: rest.slice(0, MAX_WORDS) };
    case 'review':
      return rest === '' || rest === 'full' ? { name, isFull: rest === 'full' } : undefined;
    default:
      return undefined;
  }
}

function okOf(rest: string): Command | undefined {
  if (rest === '') return { name: 'ok' };
  const hash = rest.toLowerCase();
  return isHashPrefix(hash) ? { name: 'ok', hash } : undefined;
}

function denyOf(rest: string): Command {
  const [first = '', ...more] = rest.split(/[ \t]+/);
  // A word such as `defaced` looks like a short hash and is read as one: that denies no more than its writer meant.
  const hash = first.toLowerCase();
  const isNamed = first.length >= SHORT_HASH && isHashPrefix(hash);
  const reason = (isNamed ? more.join(' ') : rest).slice(0, MAX_WORDS);
  return { name: 'deny', ...(isNamed && { hash }), ...(reason !== '' && { reason }) };
}
