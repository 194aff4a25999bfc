import { plural } from '#lib/plural.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import type { OverrideRefusal } from '#protocols/work/override.ts';
import { REVIEW_CHECK } from '#protocols/work/review-state.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { listOverrideCommands, REASON_PLACEHOLDER } from '../review/overrides/override.ts';
import {
  type AnyOverride,
  formatOverrideCommand,
  listOverrides,
  SHOWN_SHA_DIGITS,
} from '../review/overrides/overrides.ts';
import { listOverrideRefusals } from './override-lookups.ts';

/**
 * Returns what the `/mindmesh override` and `accept` commands of a comment did, for a person who may approve; undefined if it has
 * none. Quotes nothing that a person wrote.
 */
export function describeOverrides(event: MeshEvent, tables: Pick<Tables, 'get'>): string | undefined {
  const commands = listOverrideCommands(event);
  if (commands.length === 0) return undefined;
  const done = listOverrides(event.subject, tables).filter(({ eventId }) => eventId === event.id);
  // An owner that repeats the commands after a crash may accept what was refused before.
  const refusals = done.length < commands.length ? listOverrideRefusals(event.id, tables) : [];
  const lines = [...done.map(describeOverride), ...refusals.map((refusal) => describeRefusal(refusal, event))];
  return [...new Set(lines)].join('\n\n') || `${describeNothing(event)}. Repeat the command in a new comment.`;
}

export function describeOverride(override: AnyOverride): string {
  if ('codes' in override)
    return `Accepted ${plural(override.codes.length, 'file')} in your name. A file that changes must be accepted again, and findings still count.`;
  if ('remark' in override) {
    const id = formatFindingId(override.remark);
    return `Dismissed the finding \`${id}\` in your name. It no longer counts for the check \`${REVIEW_CHECK}\`.`;
  }
  const commit = formatCommit(override.head);
  return `Overrode the check \`${REVIEW_CHECK}\` for commit ${commit} in your name. A new commit or another base branch is not covered.`;
}

export function describeRefusal(refusal: OverrideRefusal, event: MeshEvent): string {
  return `${describeNothing(event, refusal)}: ${explainRefusal(refusal, event)}`;
}

function describeNothing(event: MeshEvent, refusal?: OverrideRefusal): string {
  const names = new Set(listOverrideCommands(event).map(({ name }) => name));
  const isAcceptance = refusal?.code === 'not-waiting' || (names.has('accept') && !names.has('override'));
  return `Nothing was ${isAcceptance ? 'accepted' : 'overridden'}`;
}

function explainRefusal({ code, head = '', remark }: OverrideRefusal, { id }: MeshEvent): string {
  const finding = remark === undefined ? undefined : formatFindingId(remark);
  const line = `\`${formatOverrideCommand(head)}\``;
  switch (code) {
    case 'not-allowed':
      return 'you do not have the permission to approve here.';
    case 'unconfirmed':
      return `your permission or the state of this pull request could not be confirmed. Comment again. If that fails too, whoever runs mindmesh finds details in its logs, under \`${id}\`.`;
    case 'no-reason':
      return `a reason is required on the same line. Comment ${finding === undefined ? line : formatLine(finding)}, and replace ${REASON_PLACEHOLDER} with your reason.`;
    case 'unknown-finding':
      return `this pull request has no finding \`${finding}\`. Copy the id from the summary or the check.`;
    case 'other-thread':
      return 'this thread does not start with a finding. Reply to a finding, or comment below the pull request to override the check.';
    case 'unclear-target':
      return `the command may refer to one finding or to the whole commit. To dismiss a finding, put its full id first: ${formatLine('FINDING')}. To override the check, comment ${line}.`;
    case 'base-changed':
      return `the base branch changed after your comment. To override the check on the new base, comment ${line}.`;
    case 'other-head':
      return `the hash is not that of the newest commit, ${formatCommit(head)}. To override the check of that commit, comment ${line}.`;
    case 'ambiguous-hash':
      return `the abbreviated hash may refer to another commit. Check the newest commit, then comment ${formatLine(head)}.`;
    case 'not-waiting':
      return `a code names no file that waits in the newest commit, ${formatCommit(head)}. The file may have changed. When that commit is reviewed, check its files, and copy the line from the summary.`;
    case 'unchecked-head':
      return `the newest commit, ${formatCommit(head)}, may be newer than the one that you saw. To override its check, comment ${line}.`;
  }
}

function formatLine(target: string): string {
  return `\`/mindmesh override ${target} ${REASON_PLACEHOLDER}\``;
}

function formatCommit(sha: string): string {
  return `\`${sha.slice(0, SHOWN_SHA_DIGITS)}\``;
}
