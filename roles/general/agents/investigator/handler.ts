import { isFiringAlert } from '../../../policy/alerts.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { createNoteAnalysis } from '../../workflow/analysis.ts';
import type { AgentHandler } from '../../workflow/runner.ts';
import { explainFlap } from './earlier-alerts.ts';
import { createInvestigator } from './investigation.ts';

const INVESTIGATOR = 'triage-general';
/** The generals that the built-in route gives every alert. */
const FLAP_GUARDED: ReadonlySet<string> = new Set([INVESTIGATOR, 'priority-general']);

/** Has the triage general investigate firing alerts, and leaves everything else to `next`. */
export function withInvestigation(next: AgentHandler, options: AgentOptions, parts: AgentParts): AgentHandler {
  const investigator = createInvestigator(options, parts);
  return async (runner, context, session) => {
    const { general, event, assignment } = context;
    if (assignment === undefined || !isFiringAlert(event) || !FLAP_GUARDED.has(general.name))
      return next(runner, context, session);
    const passed = await explainFlap(context, options.self.cluster, parts);
    if (passed !== undefined) return { ...createNoteAnalysis(`Not answered again: ${passed}.`), passed };
    return (general.name === INVESTIGATOR ? investigator : next)(runner, context, session);
  };
}
