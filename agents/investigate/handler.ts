import { hasTrait } from '../../protocols/generals.ts';
import { createNoteAnalysis } from '../../roles/general/workflow/analysis.ts';
import type { AgentHandler, HandlerSelector } from '../../roles/general/workflow/runner.ts';
import { isFiringAlert } from '../../roles/policy/alerts.ts';
import { explainFlap } from './earlier-alerts.ts';
import { summarizeIncident, toIncidentDocument } from './incident-summary.ts';
import { createInvestigator } from './investigation.ts';
import type { InvestigatorParts } from './parts.ts';

/** Selects firing alerts and skips flapping ones. `answer` handles them for a general that does not investigate. */
export function selectAlerts(answer: AgentHandler, parts: InvestigatorParts): HandlerSelector {
  const investigator = createInvestigator(parts);
  return async (context) => {
    const { general, event, assignment } = context;
    if (assignment === undefined || !isFiringAlert(event) || !hasTrait(general.name, 'answers-alerts'))
      return undefined;
    const passed = await explainFlap(context, parts.self.cluster, parts);
    if (passed !== undefined) return async () => ({ ...createNoteAnalysis(`Skipped: ${passed}.`), passed });
    return hasTrait(general.name, 'investigates-alerts') ? investigator : withIncident(answer, parts);
  };
}

/** The answer is posted in the thread of the incident, so it must be about all of its groups. */
function withIncident(answer: AgentHandler, parts: InvestigatorParts): AgentHandler {
  return async (runner, context, session) => {
    const summary = parts.model && (await summarizeIncident(context.event, parts));
    const documents = summary ? [toIncidentDocument(summary, 'Judge the incident as a whole.')] : [];
    return answer(runner, { ...context, documents }, session);
  };
}
