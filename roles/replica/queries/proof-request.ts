import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { ApproverOptions } from '../../policy/approvers.ts';
import { hasProveCommand, parseProofEvent } from '../../policy/proof.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { canActorUse } from './permissions.ts';

/** Whether a maintainer commented `/mindmesh prove`, or `reviews.prove` requests proofs. */
export function isProofRequest(event: MeshEvent, tables: Pick<Tables, 'get'>, approvers?: ApproverOptions): boolean {
  if (event.data.comment === undefined) return parseProofEvent(event) !== undefined;
  return hasProveCommand(event) && canActorUse('prove', event, tables, approvers);
}
