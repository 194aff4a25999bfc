import { hasTrait } from '#protocols/generals.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler, HandlerSelector } from '#roles/general/workflow/runner.ts';
import { getPlan, isFiringAlert } from '#roles/policy/alerts.ts';
import { summarizeForPrompt } from './brief.ts';
import { explainFlap } from './earlier-alerts.ts';
import { toIncidentDocument } from './incident-summary.ts';
import { getAlertDecision } from './incidents/queries.ts';
import { createInvestigator } from './investigation.ts';
import type { InvestigatorParts } from './parts.ts';

/** Selects firing alerts and skips flapping ones. `answer` handles them for a general that does not investigate. */
export function selectAlerts(answer: AgentHandler, parts: InvestigatorParts): HandlerSelector {
  const investigator = createInvestigator(parts);
  return async (context) => {
    const { general, event, assignment } = context;
    if (assignment === undefined || !isFiringAlert(event)) return undefined;
    if (!hasTrait(general.name, 'answers-alerts')) {
      const plan = getPlan(getAlertDecision(event.id, parts.tables), { general: general.name });
      return plan && withIncident(answer, parts);
    }
    const passed = await explainFlap(context, parts.self.cluster, parts);
    if (passed !== undefined) return async () => ({ ...createNoteAnalysis(`Skipped: ${passed}.`), passed });
    return hasTrait(general.name, 'investigates-alerts') ? investigator : withIncident(answer, parts);
  };
}

/** A delayed task also stands for the alerts that have joined its incident since. */
function withIncident(answer: AgentHandler, parts: InvestigatorParts): AgentHandler {
  return async (runner, context, session) => {
    const summary = await summarizeForPrompt(context, parts);
    const request = 'Answer for all alerts of your task, and for no others, whichever the event names.';
    const caveats = summary?.isPartial ? ['Some alerts did not fit into the prompt, and were not examined.'] : [];
    const documents = summary ? [{ ...toIncidentDocument(summary.text, request), caveats }] : [];
    return answer(runner, { ...context, documents }, session);
  };
}
