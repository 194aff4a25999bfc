import { truncate } from '#lib/truncate.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { OVERRIDE_LIMITS, type OverrideTarget, toFilesTarget } from '#protocols/records/override-record.ts';
import { parseFindingId } from '#protocols/work/finding-id.ts';
import type { OverrideFacts, OverrideRefusal } from '#protocols/work/override.ts';
import { isWrittenByPerson } from '#roles/policy/approvers.ts';
import { splitWords } from '#roles/policy/command-arguments.ts';
import { type CommandOf, listEventCommands } from '#roles/policy/commands.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

type OverrideCommand = CommandOf<'override'>;
type DecidingCommand = CommandOf<'override' | 'accept'>;

/** What the mesh's own records add to the facts of the forge. */
export interface OverrideContext extends OverrideFacts {
  /** Start of the second in which the comment was written, by the forge's clock. */
  readonly writtenAt: number;
  /** Whether the check of this head and base was written before that second. */
  readonly wasChecked: boolean;
  /** Other heads of the repository that start with the same digits. */
  readonly similarHeads: readonly string[];
  /** Codes of the files that the reviews of this head ask a maintainer to accept. */
  readonly waiting: readonly string[];
}

export type OverrideDecision = { readonly target: OverrideTarget; readonly reason: string } | OverrideRefusal;

/** The word in the line that people copy. */
export const REASON_PLACEHOLDER = 'REASON';

/** A mistyped id of a finding, or too few digits of a hash. */
const BROKEN_TARGET = /^(?:F-\w{4}|F[0-9a-f]{6}$|(?=.*\d)(?=.*[a-f])[0-9a-f]{4,6}$)/i;

/** Returns the overrides and acceptances that a person requests in a new comment, which the forge itself has reported. */
export function listOverrideCommands(event: MeshEvent): readonly DecidingCommand[] {
  const { comment } = event.data;
  if (comment === undefined || event.causationid !== undefined || !isWrittenByPerson(event, comment)) return [];
  return listEventCommands(event).filter((each) => each.name === 'override' || each.name === 'accept');
}

/** Decides what the command of a person who may approve overrides (W14). */
export function decideOverride(command: DecidingCommand, context: OverrideContext): OverrideDecision {
  if (command.name === 'accept') {
    const isWaiting = command.codes.every((code) => context.waiting.includes(code));
    return isWaiting
      ? { target: toFilesTarget(command.codes), reason: '' }
      : { code: 'not-waiting', head: context.head };
  }
  const target = findTarget(command, context);
  if ('code' in target) return target;
  // In a thread, a first word that looks like a hash names nothing.
  const words = 'remark' in target && command.hash !== undefined ? [command.hash, command.reason] : [command.reason];
  if (hasReason(command)) return { target, reason: toStoredReason(words.join(' ')) };
  return 'remark' in target ? { code: 'no-reason', ...target } : { code: 'no-reason', head: target.head };
}

function findTarget(command: OverrideCommand, context: OverrideContext): OverrideTarget | OverrideRefusal {
  const { finding: remark } = command;
  const { base, head, thread, findings } = context;
  if (remark !== undefined) return findings.includes(remark) ? { remark } : { code: 'unknown-finding', remark };
  if (thread !== undefined) return thread.remark === undefined ? { code: 'other-thread' } : { remark: thread.remark };
  const code = findHeadProblem(command, context);
  return code === undefined ? { base, head } : { code, head };
}

/** Within one second the order is unknown, so a change in the second of the comment counts as a later one. */
function findHeadProblem(command: OverrideCommand, context: OverrideContext): OverrideRefusal['code'] | undefined {
  const { hash } = command;
  const { head, writtenAt, baseChangedAt = 0 } = context;
  if (hash === undefined && mayMeanLess(command)) return 'unclear-target';
  if (hash !== undefined && !head.startsWith(hash)) return 'other-head';
  if (baseChangedAt >= writtenAt) return 'base-changed';
  if (hash === undefined) return context.wasChecked ? undefined : 'unchecked-head';
  return hash === head || isUnique(hash, context) ? undefined : 'ambiguous-hash';
}

/**
 * An author can prepare two commits with the same first digits. If the person meant another one, a later push has
 * either replaced it, or left it among the commits of the pull request.
 */
function isUnique(hash: string, context: OverrideContext): boolean {
  const { commits, similarHeads, forcePushedAt = 0, writtenAt, wasChecked } = context;
  if (forcePushedAt >= writtenAt || similarHeads.some((other) => other.startsWith(hash))) return false;
  return commits !== undefined && commits.sharedDigits < hash.length && (!commits.cut || wasChecked);
}

/** A person who wants to dismiss one finding must not pass the whole commit by a typo. */
function mayMeanLess({ reason }: OverrideCommand): boolean {
  const words = splitWords(reason);
  return BROKEN_TARGET.test(words[0] ?? '') || words.some((word) => parseFindingId(word) !== undefined);
}

function hasReason({ reason }: OverrideCommand): boolean {
  const visible = cleanPlain(reason).value;
  return /[\p{L}\p{N}]/u.test(visible) && splitWords(visible).join('') !== REASON_PLACEHOLDER;
}

/** Masks first, because a truncated secret is not recognised. */
function toStoredReason(reason: string): string {
  const line = cleanPlain(reason).value.replaceAll(/[\s\p{Cc}]+/gu, ' ');
  return truncate(maskSecrets(line.trim()), OVERRIDE_LIMITS.reasonChars);
}
