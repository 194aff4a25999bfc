import { Summaries } from '#operator/results/summaries.ts';
import { SummaryFiller } from '#operator/results/summary-filler.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';

/** Only orchestrators serve the dashboard. Other nodes store summaries when a query needs them. */
export function composeSummaries(core: Core): { readonly summaries: Summaries; readonly steps: LifecycleStep[] } {
  const { card, replica: journal, runtime, redact } = core;
  const logs = { journal, tables: core.store.tables };
  const loadRemarks = async (subject: string) => {
    // Loaded on demand: a node without generals needs the reviewers' code for nothing else.
    const { loadRemarkStates } = await import('#agents/review/outcomes/remark-states.ts');
    return loadRemarkStates(subject, logs);
  };
  const summaries = new Summaries({ ...logs, runtime, redact, loadRemarks });
  if (!card.roles.includes('orchestrator')) return { summaries, steps: [] };
  const filler = new SummaryFiller({ summaries, journal, runtime });
  return { summaries, steps: [{ name: 'summaries', start: () => filler.start(), stop: () => filler.stop() }] };
}
