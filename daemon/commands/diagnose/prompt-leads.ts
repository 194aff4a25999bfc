import type { FoundLeads } from '#agents/cluster/leads/find.ts';
import { MAX_CHARS, MAX_LEADS } from '#agents/cluster/leads/fit.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';

/** A person gets more leads than suit a prompt. The first ones keep their titles, and as much evidence as fits. */
export function fitForPrompt(found: FoundLeads): FoundLeads {
  const first = found.leads.slice(0, MAX_LEADS);
  let remaining = MAX_CHARS - sumBy(first, ({ title }) => title.length);
  const leads = first.map((lead) => {
    const evidence = lead.evidence.filter(({ length }) => {
      if (length > remaining) return false;
      remaining -= length;
      return true;
    });
    const more = lead.evidence.length - evidence.length;
    return { ...lead, evidence: more > 0 ? [...evidence, `[${plural(more, 'more line')}]`] : evidence };
  });
  return { ...found, leads, omitted: found.omitted + found.leads.length - first.length };
}
