import type { Queries } from '../../../roles/operator/queries.ts';
import { createResultsApi } from '../../../roles/operator/results/results.ts';
import type { Core } from '../core.ts';

export function composeResultsApi(core: Core, queries: Queries, keepMs: number): ReturnType<typeof createResultsApi> {
  const { replica: journal, runtime, redact, platform } = core;
  const logs = { journal, tables: core.store.tables };
  const loadRemarks = async (subject: string) => {
    // Loaded on demand: a node without generals needs the reviewers' code for nothing else.
    const { loadRemarkStates } = await import('../../../roles/general/review/outcomes/remark-states.ts');
    return loadRemarkStates(subject, logs);
  };
  return createResultsApi(
    { keepMs },
    { ...logs, runtime, redact, queries, loadRemarks, forge: platform.client?.forge },
  );
}
