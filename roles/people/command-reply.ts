import { type CommentCommand, isAgentRequest } from '../policy/commands.ts';

/** Reply to a comment with commands: a reaction if they were understood and executed, else a text. */
export type CommandReply = { readonly react: '+1' | 'eyes' } | { readonly say: string };

export interface CommentCommands {
  readonly commands: readonly CommentCommand[];
  /** First line that looks like a command and is not one. */
  readonly misspelt?: string;
  /** The answer to `/mindmesh help`, if the comment asks for it. */
  readonly help?: string;
  /** Whether the comment approved or denied a text. */
  readonly isDecisionRecorded: boolean;
  /** Ids that the comment asks to forget, and that match no forgotten lesson. */
  readonly unforgotten?: readonly string[];
  /** Code that approves the issue in its current form; absent if nothing can be approved. */
  readonly code?: string;
  /** Why one of the commands has no effect. */
  readonly unmet?: string;
}

const COMMAND_LIST =
  '`ok CODE`, `deny`, `pause`, `resume`, `cancel`, `steer TEXT`, `review`, `review full`, `why`, `ask QUESTION`, `fix [WHAT]`, `prove`, `forget ID`, `help`';

/** For someone who runs the mesh with a token of their personal account. */
export const OWN_ACCOUNT_REPLY: CommandReply = {
  say: 'Commands from this account are ignored, because mindmesh posts as this account or `approvals.never` lists it. Comment from another account, or give mindmesh its own GitHub App or account.',
};

export function chooseReply({ help, ...comment }: CommentCommands): CommandReply | undefined {
  const reply = chooseCommandReply(comment);
  if (help === undefined) return reply;
  return { say: reply !== undefined && 'say' in reply ? `${reply.say}\n\n${help}` : help };
}

function chooseCommandReply({
  commands,
  misspelt,
  isDecisionRecorded,
  unforgotten = [],
  code,
  unmet,
}: CommentCommands): CommandReply | undefined {
  if (misspelt !== undefined) return { say: `${quoteCommand(misspelt)} is not a command. Commands: ${COMMAND_LIST}.` };
  if (commands.length === 0) return undefined;
  const isApproval = commands.some(({ name }) => name === 'ok');
  if (isApproval && !isDecisionRecorded) return { say: `Nothing was approved. ${describeNextStep(code)}` };
  if (commands.some(({ name }) => name === 'deny') && !isDecisionRecorded)
    return { say: 'Nothing was denied: no pending approval here matches.' };
  if (unmet !== undefined) return { say: unmet };
  if (unforgotten.length > 0) {
    const ids = unforgotten.map((id) => `\`${id}\``).join(', ');
    return { say: `Lesson not found: ${ids}. Run \`mindmesh lessons\` to list this repository’s lessons.` };
  }
  return { react: commands.every(isAgentRequest) ? 'eyes' : '+1' };
}

function describeNextStep(code: string | undefined): string {
  if (code === undefined) return 'Wait for the comment that asks for approval; it contains the code.';
  return `To approve the current text of this issue, comment \`/mindmesh ok ${code}\`.`;
}

/** Echoes at most one plain word of what a person wrote. */
function quoteCommand(line: string): string {
  const [, name = '', more = ''] = /^\/mindmesh[ \t]+([a-z-]{1,20})(?![^\s])(.*)$/i.exec(line) ?? [];
  return `\`/mindmesh${name === '' ? '' : ` ${name}`}${more.trim() === '' ? '' : ' …'}\``;
}
