import { NEED_LABELS } from '#protocols/display/capability-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { findOfferedEndpoint, type NodeCard } from '#protocols/presence.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { deriveEquipment, meetsNeed, type Need, parseForge } from '#protocols/work/capabilities.ts';
import { listAlertClusters } from '#roles/policy/alerts.ts';
import { mayUseNodeTools } from '#roles/policy/allowed-tools.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';

export interface TrialPlacement {
  readonly self: NodeCard;
  /** Set for a general that starts campaigns. */
  readonly repository?: string;
  /** Absent for a schedule. */
  readonly event?: MeshEvent;
  /** Absent: any cluster. */
  readonly clusters?: readonly string[];
  readonly general?: { readonly name: string; readonly endpoint?: string };
  readonly clusterLabel?: string;
  /** The demo repository, which needs no credential. */
  readonly sampleRepository?: string;
}

export interface TrialNode {
  readonly card: NodeCard;
  /** Why the node is not asked. Continues its name. */
  readonly problem?: string;
}

/** Returns the nodes of the org that run generals, the best for a trial first. */
export function rankTrialNodes(members: readonly Member[], placement: TrialPlacement): readonly TrialNode[] {
  const { self, event, clusterLabel } = placement;
  const firing = event !== undefined && isMonitoringAlert(event) ? listAlertClusters(event, clusterLabel) : [];
  const wanted = (event ? mayUseNodeTools(event) : placement.repository === undefined) ? 'tools' : 'comments';
  const score = ({ presence: { card }, connected }: Member) =>
    [
      firing.includes(card.cluster),
      has(card, wanted, placement),
      card.cluster === self.cluster,
      card.peer === self.peer || connected,
    ].reduce((sum, isMet) => 2 * sum + Number(isMet), 0);
  return members
    .filter(({ presence: { card } }) => card.org === self.org && card.roles.includes('general'))
    .toSorted((a, b) => score(b) - score(a))
    .map((member) => ({ card: member.presence.card, problem: findProblem(member, placement) }));
}

function findProblem({ live, presence: { card, draining } }: Member, placement: TrialPlacement): string | undefined {
  const { event, clusters, general, sampleRepository } = placement;
  if (clusters?.includes(card.cluster) === false) return `is in the cluster ${card.cluster}`;
  if (!live || draining) return 'is down';
  const readsForge =
    event !== undefined && !isMonitoringAlert(event) && !['', sampleRepository].includes(event.repository);
  if (general?.endpoint !== undefined && findOfferedEndpoint(card, general) === undefined)
    return `has no endpoint ${general.endpoint} for the general ${general.name} in its mindmesh.yaml`;
  const needs: Need[] = getGeneralAnswerer(general).needsModel ? ['model'] : [];
  if (readsForge || placement.repository) needs.push('forge');
  const missing = needs.find((need) => !has(card, need, placement));
  return missing && `is missing ${NEED_LABELS[missing]}`;
}

function has(card: NodeCard, need: Need, { event, repository = '' }: TrialPlacement): boolean {
  return meetsNeed(deriveEquipment(card), need, parseForge(event?.repository ?? repository)) === true;
}
