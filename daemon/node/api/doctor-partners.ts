import { CheckFailure, type DoctorCheck } from '#operator/doctor.ts';
import type { PartnerFacts } from '#operator/health/concerns/concern.ts';
import { diagnosePartner, isConnectedElsewhere } from '#operator/health/concerns/partners.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';

/** Returns one check per partner. */
export function buildPartnerChecks(facts: PartnerFacts | undefined, members: readonly Member[]): DoctorCheck[] {
  if (facts === undefined) return [];
  return facts.states.map((state) => ({
    name: `partner ${state.name}`,
    run: async () => {
      if (state.connections > 0) return 'connected';
      if (isConnectedElsewhere(state, members)) return 'not connected to this node; another orchestrator handles it';
      const { problem, fix } = diagnosePartner(state, facts.own);
      throw new CheckFailure(problem, fix, { isWarning: state.obstacles.length === 0 });
    },
  }));
}

/** @throws CheckFailure if clock skew prevents, or may prevent, a partner from connecting */
export function assertPartnerClocks(facts: PartnerFacts | undefined): void {
  if (facts === undefined) return;
  const absent = facts.states.filter(({ connections }) => connections === 0);
  const namesWithClocks = (clocks: string) =>
    absent.flatMap((state) => (diagnosePartner(state, facts.own).clocks === clocks ? [state.name] : [])).join(', ');
  const fix = 'Synchronize the clocks of both orgs with a time server (NTP).';
  if (namesWithClocks('differ') !== '')
    throw new CheckFailure(`the clock of this node is behind that of ${namesWithClocks('differ')}`, fix);
  if (namesWithClocks('unknown') === '') return;
  throw new CheckFailure(
    `the clock of this node may differ from that of ${namesWithClocks('unknown')}: a credential was rejected`,
    fix,
    {
      isWarning: true,
    },
  );
}
