import { hasTrait } from '#protocols/generals.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler, HandlerSelector } from '#roles/general/workflow/runner.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { getPlan, isFiringAlert, isInvestigated, ranksAlerts } from '#roles/policy/alerts.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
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
    const passed = (await explainRanking(context, parts)) ?? (await explainFlap(context, parts.self.cluster, parts));
    if (passed !== undefined) return async () => ({ ...createNoteAnalysis(`Skipped: ${passed}.`), passed });
    return hasTrait(general.name, 'investigates-alerts') ? investigator : withIncident(answer, parts);
  };
}

/** The owner may have found no node for the investigation when it routed the alert. */
async function explainRanking({ general, event }: TaskContext, parts: InvestigatorParts): Promise<string | undefined> {
  if (!ranksAlerts({ general: general.name })) return undefined;
  const { tasks } = await loadEventHistory(event.id, parts);
  return isInvestigated(tasks) ? 'another general investigates this alert' : undefined;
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
