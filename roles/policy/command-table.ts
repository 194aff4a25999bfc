import type { DevelopmentStep, ReviewStep } from '#protocols/work/dispatch.ts';
import {
  type CommandArguments,
  parseAccept,
  parseDeny,
  parseForget,
  parseNothing,
  parseOk,
  parseOverride,
  parseReview,
  parseSteer,
  SPECIALIST_NAMES,
} from './command-arguments.ts';

export type CommandName = keyof CommandArguments;

export type CommandPlace = 'issue' | 'pull request';

/** One way to write a command: a row of the help and of the reference. */
export interface CommandForm {
  /** What follows the name. */
  readonly args?: string;
  readonly effect: string;
  /** The page of the manual that explains it, relative to docs/. */
  readonly page?: string;
  /** Default: wherever the command works. */
  readonly only?: CommandPlace;
}

export interface CommandRow<Arguments = object> {
  readonly forms: readonly CommandForm[];
  /** Returns undefined unless the rest of the line has one of the forms. */
  readonly parse: (args: string) => Arguments | undefined;
  /** Default: issues and pull requests. */
  readonly only?: CommandPlace;
  /** Added to the reply if the command is used in the other place. */
  readonly elsewhere?: string;
  /** approvers: people who may approve · authors: also the author of the pull request, with write permission. */
  readonly who: 'approvers' | 'authors';
  /**
   * The step by which a route sends the command to a general, which answers later. Without it, no general is needed:
   * the command is executed before its event is routed.
   */
  readonly match?: { readonly review: ReviewStep } | { readonly development: DevelopmentStep };
}

/** The commands that people write in comments, in the order of the help. */
export const COMMANDS = {
  review: {
    forms: [
      { effect: 'Reviews the changes since the last review, even if `.mindmesh.yaml` excludes the pull request' },
      { args: 'full', effect: 'Reviews the whole change again, with all reviewers' },
      { args: 'SPECIALIST', effect: `Has a specialist review the change: ${SPECIALIST_NAMES.join(', ')}` },
    ],
    parse: parseReview,
    only: 'pull request',
    who: 'authors',
    match: { review: 'asked' },
  },
  why: {
    forms: [{ effect: 'Shows the state of the review, and why a reviewer was skipped' }],
    parse: parseNothing,
    only: 'pull request',
    who: 'authors',
    match: { review: 'why' },
  },
  ask: {
    forms: [
      {
        args: 'QUESTION',
        effect: 'Answers a question. You can also mention the account of mindmesh in your question',
        page: 'reviews.md#ask-a-question',
      },
    ],
    parse: (args) => (args === '' ? undefined : {}),
    only: 'pull request',
    who: 'authors',
    match: { review: 'question' },
  },
  fix: {
    forms: [{ args: '[WHAT]', effect: 'Pushes a fix, or suggests one', page: 'developer.md#fix-any-pull-request' }],
    parse: (args) => ({ hasText: args !== '' }),
    only: 'pull request',
    elsewhere: 'To have an issue implemented, approve it with `/mindmesh ok`.',
    who: 'approvers',
    match: { development: 'fix' },
  },
  prove: {
    forms: [
      { effect: 'Writes and runs a test for the finding in this thread, or for all open findings', page: 'proof.md' },
    ],
    parse: parseNothing,
    only: 'pull request',
    who: 'approvers',
    match: { development: 'prove' },
  },
  override: {
    forms: [
      {
        args: '[HASH] REASON',
        effect: 'Passes the check `mindmesh` for the newest commit, in your name. HASH names that commit',
        page: 'reviews.md#override-the-check',
      },
      {
        args: '[FINDING] REASON',
        effect: 'Dismisses the finding with this id, such as `F-1a2b3c`, or the finding in this thread',
        page: 'reviews.md#override-the-check',
      },
    ],
    parse: parseOverride,
    only: 'pull request',
    who: 'approvers',
  },
  accept: {
    forms: [
      {
        args: 'CODE…',
        effect: 'Accepts the unread files of a fork whose codes the summary shows, until they change',
        page: 'reviews.md#accept-the-files-of-a-fork',
      },
    ],
    parse: parseAccept,
    only: 'pull request',
    who: 'approvers',
  },
  ok: {
    forms: [
      {
        args: '[HASH]',
        effect: 'Allows what an agent is waiting to do. HASH selects a request or a commit, by at least 7 digits',
        only: 'pull request',
      },
      {
        args: '[CODE]',
        effect:
          'Approves this issue for development, as the comment with that code describes it. Without CODE, approves your own issue or the text last announced as ready',
        only: 'issue',
      },
      { args: '[CODE] anyway', effect: 'Approves an issue that somebody else has denied', only: 'issue' },
    ],
    parse: parseOk,
    who: 'approvers',
  },
  deny: {
    forms: [
      { args: '[CODE] [REASON]', effect: 'Denies a request, or withdraws an approval and stops the development' },
    ],
    parse: parseDeny,
    who: 'approvers',
  },
  steer: {
    forms: [
      {
        args: 'TEXT',
        effect:
          'Sends a message to the agents that are working here. On the developer’s pull request, requests a change',
        page: 'developer.md#request-changes',
      },
    ],
    parse: parseSteer,
    who: 'approvers',
  },
  pause: {
    forms: [{ effect: 'Pauses the agents', page: 'people.md#sessions' }],
    parse: parseNothing,
    who: 'approvers',
  },
  resume: {
    forms: [{ effect: 'Resumes the agents', page: 'people.md#sessions' }],
    parse: parseNothing,
    who: 'approvers',
  },
  cancel: {
    forms: [{ effect: 'Cancels the agents’ work', page: 'people.md#sessions' }],
    parse: parseNothing,
    who: 'approvers',
  },
  forget: {
    forms: [{ args: 'ID', effect: 'Deletes a lesson learned in this repository', page: 'reviews.md#teach-a-lesson' }],
    parse: parseForget,
    who: 'approvers',
  },
  help: {
    forms: [{ effect: 'Lists the commands that you can use here' }],
    parse: parseNothing,
    who: 'authors',
  },
} as const satisfies { readonly [N in CommandName]: CommandRow<CommandArguments[N]> };

export const COMMAND_NAMES = Object.keys(COMMANDS) as readonly CommandName[];

export function getCommandRow(name: CommandName): CommandRow {
  return COMMANDS[name];
}

export function worksIn(place: CommandPlace, { only = place }: CommandRow | CommandForm): boolean {
  return only === place;
}

/** Returns a form without `/mindmesh`, such as `steer TEXT`. */
export function formatUsage(name: CommandName, { args }: CommandForm): string {
  return args === undefined ? name : `${name} ${args}`;
}
