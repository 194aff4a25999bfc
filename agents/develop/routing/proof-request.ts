import type { MeshEvent } from '#protocols/events/event.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import { hasProveCommand, parseProofEvent } from '#roles/policy/proof.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { canActorUse } from '#roles/replica/queries/permissions.ts';

/** Whether a maintainer commented `/mindmesh prove`, or `reviews.prove` requests proofs. */
export function isProofRequest(event: MeshEvent, tables: Pick<Tables, 'get'>, approvers?: ApproverOptions): boolean {
  if (event.data.comment === undefined) return parseProofEvent(event) !== undefined;
  return hasProveCommand(event) && canActorUse('prove', event, tables, approvers);
}
