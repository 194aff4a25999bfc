import * as z from 'zod';
import { type Mistake, mistakeIf } from './file-problems.ts';

/** The events of a new comment. An edit has another kind. */
export const COMMENT_KINDS: readonly string[] = ['issue_commented', 'pr_commented', 'review_commented'];

/** The built-in commands, and `approve`, which people write for `ok`. */
const RESERVED_NAMES = 'review why ask fix prove override accept ok approve deny steer pause resume cancel forget help';

export const MAX_COMMAND_CHARS = 32;

const NAME_MESSAGE = `must be one word of at most ${MAX_COMMAND_CHARS} lowercase letters, digits and -, such as \`command: explain\` for \`/mindmesh explain\``;

export const CommandNameSchema = z
  .string(NAME_MESSAGE)
  .refine((name) => name.length <= MAX_COMMAND_CHARS && /^[a-z][a-z0-9-]*$/.test(name), NAME_MESSAGE)
  .refine((name) => !RESERVED_NAMES.split(' ').includes(name), 'is reserved for a built-in command: use another name');

interface CommandSettings {
  readonly when: { readonly command?: string; readonly events?: readonly string[]; readonly schedule?: string };
  readonly output?: string;
  readonly trust?: readonly string[];
}

export function checkCommand({ when, output, trust = [] }: CommandSettings): Mistake[] {
  if (when.command === undefined) return [];
  return [
    ...mistakeIf(
      when.schedule !== undefined || when.events?.some((event) => !COMMENT_KINDS.includes(event)) === true,
      ['when', 'command'],
      `cannot be combined with a schedule, or with events other than ${COMMENT_KINDS.join(', ')}: remove one, or use two files`,
    ),
    ...mistakeIf(
      output === 'review' || output === 'check-run',
      ['output'],
      'is for reviewers, and a command starts no review: use comment',
    ),
    ...mistakeIf(
      trust.includes('stranger') || trust.includes('bot'),
      ['trust'],
      'cannot include stranger or bot, because a command requires write permission: remove them',
    ),
  ];
}
