import type { MeshEvent } from '#protocols/events/event.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';

/** Whether the answer has a proposal. That to a question or to a partner goes only to the asker. */
export function isProposing(manifest: Manifest | undefined, event: MeshEvent): boolean {
  return isProposalOutput(manifest?.output) && event.data.question === undefined && !isFromOtherOrg(event);
}
