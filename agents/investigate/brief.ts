import * as z from 'zod';
import { formatChangeVerdict } from '#protocols/display/change-text.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { listAlertClusters } from '#roles/policy/alerts.ts';
import { clipMarkdown } from '#roles/text/markdown/clip-markdown.ts';
import { createStepContext } from '../context/task/step-context.ts';
import { getDocumentChars } from '../review/default-workflow/prompt.ts';
import { measureContext } from '../runtime/loop/think.ts';
import { recallEndings, toRecallDocument } from './endings/recall.ts';
import type { LeadsState } from './first-leads.ts';
import { type IncidentSummary, MAX_INCIDENT_CHARS, summarizeIncident, toIncidentDocument } from './incident-summary.ts';
import { describeLastDeployment, LastDeploymentSchema } from './last-deployment.ts';
import type { InvestigatorParts } from './parts.ts';
import { loadRunbook, toRunbookDocument } from './runbook.ts';

/** What code finds out about an alert before the model is asked. */
const BriefSchema = LastDeploymentSchema.extend({
  incident: z.string().optional(),
  history: z.string().optional(),
  examined: z.array(EventIdSchema).optional(),
  runbook: z.union([z.object({ text: z.string() }), z.object({ problem: z.string() })]).optional(),
});
type Brief = z.infer<typeof BriefSchema>;

const BriefedSchema = z.object({ brief: BriefSchema });
export type BriefedState = LeadsState & { readonly brief?: Brief };

const INCIDENT_REQUEST =
  'The first sentence of your summary is shown beside all alerts of your task. If their causes differ, or you could not check some, say so in that sentence, and name the workloads.';

/** Limits the model's summary, so that the verdict on changes still fits into a notice. */
const MAX_SUMMARY_CHARS = 800;
/** Share of the documents that earlier endings may take. Their heading and fence take up to half as much again. */
const HISTORY_SHARE = 0.2;

/**
 * Adds the brief to the prompt and to the result. It is loaded once and kept in the checkpoints, so that the prompt is
 * the same on every turn, also after a wait or on another node.
 */
export function withBrief(loop: Workflow<BriefedState>, parts: InvestigatorParts): Workflow<BriefedState> {
  const steps = Object.entries(loop.steps).map(([name, step]) => {
    const briefed = async (state: BriefedState, context: TaskContext): Promise<StepResult<BriefedState>> => {
      const clusters = listAlertClusters(context.event, parts.alerts.clusterLabel);
      const brief = state.brief ?? (await loadBrief(context, clusters, parts));
      const result = await step({ ...state, brief }, addToContext(context, clusters, brief));
      // If the server had a smaller context window than expected, the list of alerts may have been truncated.
      const examined = (state.promptLimit === undefined && brief.examined) || [];
      if ('end' in result) return { ...result, end: { examined, ...addToAnalysis(result.end, brief) } };
      return 'to' in result ? { ...result, state: { ...result.state, brief } } : result;
    };
    return [name, briefed] as const;
  });
  const decode = (stored: unknown): BriefedState | undefined => {
    const state = loop.decode(stored);
    return state && { ...state, ...BriefedSchema.safeParse(stored).data };
  };
  return { ...loop, decode, steps: Object.fromEntries(steps) };
}

async function loadBrief(context: TaskContext, clusters: readonly string[], parts: InvestigatorParts): Promise<Brief> {
  const [deployment, runbook] = await Promise.all([
    describeLastDeployment(context.event, clusters, parts),
    // Fixed rules have no use for it.
    parts.model && loadRunbook(context, parts),
  ]);
  if (parts.model === undefined) return deployment;
  const { tokens } = await measureContext(createStepContext(context, parts), parts.model);
  const history = await recallEndings(context.event, Math.floor(getDocumentChars(tokens) * HISTORY_SHARE), parts);
  const summary = await summarizeForPrompt(context, parts, runbook && 'text' in runbook, history !== '');
  return { ...deployment, runbook, history, incident: summary?.text, examined: summary?.examined };
}

/** The prompt must not truncate the list of alerts, which shares its space with the leads, the runbook and the history. */
export async function summarizeForPrompt(
  context: TaskContext,
  parts: InvestigatorParts,
  hasRunbook = false,
  hasHistory = false,
): Promise<IncidentSummary | undefined> {
  const step = createStepContext(context, parts);
  if (!getGeneralAnswerer(step.manifest).usesTools) return summarizeIncident(context, parts);
  if (parts.model === undefined) return undefined;
  const { tokens } = await measureContext(step, parts.model);
  const all = getDocumentChars(tokens) * (hasHistory ? 1 - 1.5 * HISTORY_SHARE : 1);
  const leads = Math.min(context.documents?.[0]?.text.length ?? 0, all / (hasRunbook ? 3 : 2));
  const maxChars = Math.floor((all - leads) * (hasRunbook ? 0.35 : 0.75));
  return summarizeIncident(context, parts, Math.min(maxChars, MAX_INCIDENT_CHARS));
}

function addToContext(context: TaskContext, clusters: readonly string[], brief: Brief): TaskContext {
  const { cameBefore, runbook, incident, history } = brief;
  const { event } = context;
  const facts = {
    ...event.data.facts,
    ...(clusters.length > 0 && { firesIn: clusters.join(', ') }),
    ...(cameBefore && { cameBefore }),
  };
  const documents = [
    ...(context.documents ?? []),
    ...(incident ? [toIncidentDocument(incident, INCIDENT_REQUEST)] : []),
    ...(runbook ? [toRunbookDocument(runbook)] : []),
    ...(history ? [toRecallDocument(history)] : []),
  ];
  return { ...context, event: { ...event, data: { ...event.data, facts } }, documents };
}

/** Changes are added to the summary, which every view shows and a notice truncates last. */
function addToAnalysis(analysis: Analysis, { cameBefore, deployments, runbook }: Brief): Analysis {
  const { answer, change } = analysis;
  const [text, verdict] = [clipMarkdown(answer.summary, MAX_SUMMARY_CHARS), change && formatChangeVerdict(change)];
  // The model's text probably names its suspect, so the warning comes first.
  const paragraphs = change?.verdict === 'unconfirmed' ? [verdict, text] : [text, verdict];
  // That the forge knows no deployment says little: the service may be deployed in another way.
  const deployment = change?.suspect === undefined && deployments !== undefined && cameBefore;
  const summary = [...paragraphs, deployment].filter(Boolean).join('\n\n');
  const unread = runbook && 'problem' in runbook && { notes: [`The runbook was not read: ${runbook.problem}`] };
  return { ...analysis, ...unread, answer: { ...answer, summary } };
}
