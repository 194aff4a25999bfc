import type { PartnerFacts } from '../../../roles/operator/concerns/concern.ts';
import { absenceOf, callsAnother } from '../../../roles/operator/concerns/partners.ts';
import { Ailment, type Check } from '../../../roles/operator/doctor.ts';
import type { Member } from '../../../roles/ports/roster.ts';

/** Returns a check of each partner. */
export function partnerChecks(facts: PartnerFacts | undefined, members: readonly Member[]): Check[] {
  if (facts === undefined) return [];
  return facts.states.map((state) => ({
    name: `partner ${state.name}`,
    look: async () => {
      if (state.connections > 0) return 'connected';
      if (callsAnother(state, members)) return 'not connected to this node; another orchestrator handles it';
      const { problem, fix } = absenceOf(state, facts.own);
      throw new Ailment(problem, fix, { isMild: state.obstacles.length === 0 });
    },
  }));
}

/** @throws Ailment if the clocks keep a partner from connecting, or may */
export function assertPartnerClocks(facts: PartnerFacts | undefined): void {
  if (facts === undefined) return;
  const absent = facts.states.filter(({ connections }) => connections === 0);
  const having = (clocks: string) =>
    absent.flatMap((state) => (absenceOf(state, facts.own).clocks === clocks ? [state.name] : [])).join(', ');
  const fix = 'Synchronize the nodes of both orgs with a time server.';
  if (having('differ') !== '') throw new Ailment(`is behind that of ${having('differ')}`, fix);
  if (having('unknown') === '') return;
  throw new Ailment(`may differ from that of ${having('unknown')}: a credential was rejected`, fix, { isMild: true });
}
