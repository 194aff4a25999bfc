import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { Leadership } from '#roles/ports/runs/leadership.ts';

/** Elects the leader from the roster: nodes with the same roster name the same one. Needs nothing but the mesh. */
export class RosterLeadership implements Leadership {
  readonly #self: NodeCard;
  readonly #roster: Roster;

  constructor({ self }: { readonly self: NodeCard }, { roster }: { readonly roster: Roster }) {
    this.#self = self;
    this.#roster = roster;
  }

  isLeader(): boolean {
    const { peer, cluster, org } = this.#self;
    return chooseController(cluster, org, this.#roster.members()) === peer;
  }

  onChange(listener: () => void): void {
    this.#roster.onChange(listener);
  }
}

/** Returns the live orchestrator that decides about a cluster's runs. Nodes with the same roster agree. */
export function chooseController(cluster: string, org: string, members: readonly Member[]): PeerId | undefined {
  const eligible = members.filter(
    ({ live, presence: { card, draining } }) => live && !draining && canControl(card, cluster, org),
  );
  return rendezvousOwner(
    `runs of ${cluster}`,
    eligible.map(({ peer }) => peer),
  );
}

export function canControl(card: NodeCard, cluster: string, org: string): boolean {
  return card.org === org && card.cluster === cluster && card.roles.includes('orchestrator');
}
