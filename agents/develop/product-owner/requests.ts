import type { MeshEvent } from '#protocols/events/event.ts';
import { type ApproverOptions, scopeApprovers } from '#roles/policy/approvers.ts';
import { findCommands } from '#roles/policy/commands.ts';
import { listAddressedLogins } from '#roles/policy/mentions.ts';
import { hasLabel, parseRelayFacts, READY_LABEL } from '../tables/development-rule.ts';

/** Whether the event asks the product owner to read an issue for the first time. */
export function asksForFirstReading(event: MeshEvent, approvers: ApproverOptions): boolean {
  const { kind, data } = event;
  const isMarkedReady = kind === 'issue_labeled' && hasLabel(data.issue?.labels ?? [], READY_LABEL);
  const isApproval = findCommands(event, 'ok').length > 0 || parseRelayFacts(event) !== undefined;
  return kind === 'issue_opened' || isMarkedReady || isApproval || addressesMesh(event, approvers);
}

/** Whether the event is a comment that mentions the account of the mesh. */
export function addressesMesh({ data, repository }: MeshEvent, approvers: ApproverOptions): boolean {
  const { isAskable } = scopeApprovers(approvers, repository);
  return listAddressedLogins(data.comment?.body ?? '').some((login) => isAskable?.(login) === true);
}
