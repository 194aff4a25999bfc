import * as z from 'zod';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import type { Result } from '#protocols/work/result.ts';
import { type Analysis, NO_USAGE } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction, StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { NameSchema, NamespaceSchema } from '../cluster/arguments.ts';
import { formatLeads } from '../cluster/leads/lead.ts';
import { LeadFieldsSchema, MAX_FOCUS } from '../cluster/leads.ts';
import { createStepContext } from '../context/task/step-context.ts';
import { formatTime, maskText } from '../context/tools/node-tool.ts';
import type { AnalysisState } from '../review/default-workflow/state.ts';
import { act } from '../runtime/loop/act.ts';
import { grantTools } from '../runtime/loop/toolbox.ts';
import { appendMessages, EMPTY_TRANSCRIPT } from '../runtime/loop/transcript.ts';
import { loadTaskAlerts } from './incident-summary.ts';
import { type Labels, listNamespaces, listObjectNames } from './incidents/keys.ts';
import { INTERIM_ACTION } from './interim-result.ts';
import { toLeadsAnswer } from './leads-answer.ts';
import type { InvestigatorParts } from './parts.ts';

const FirstLeadsSchema = LeadFieldsSchema.extend({
  /** Where and when they were read. */
  origin: z.string(),
  /** The notifications whose alerts gave the focus. */
  examined: z.array(EventIdSchema),
});
export type FirstLeads = z.infer<typeof FirstLeadsSchema>;

const StoredSchema = z.object({ leads: FirstLeadsSchema });
export type LeadsState = AnalysisState & { readonly leads?: FirstLeads };

/**
 * Runs `kube_leads` before the model is asked, and adds its result to the prompt (W15). The leads get a checkpoint of
 * their own, so that they are recorded whatever happens to the model.
 */
export function withLeads(loop: Workflow<LeadsState>, parts: InvestigatorParts): Workflow<LeadsState> {
  const steps = Object.entries(loop.steps).map(([name, step]) => {
    const led = async (state: LeadsState, context: TaskContext): Promise<StepResult<LeadsState>> => {
      const { leads, turns } = state;
      const read = name === 'think' && turns === 0 && !leads ? await readLeads(context, parts) : undefined;
      if (read) return { to: name, state: { ...state, leads: read.leads }, actions: read.actions };
      const result = await step(state, leads ? addToContext(context, leads, parts) : context);
      return 'to' in result ? { ...result, state: { ...result.state, leads } } : result;
    };
    return [name, led] as const;
  });
  const decode = (stored: unknown): LeadsState | undefined => {
    const state = loop.decode(stored);
    return state && { ...state, ...StoredSchema.safeParse(stored).data };
  };
  return { ...loop, decode, steps: Object.fromEntries(steps) };
}

/** Puts the leads in the place of an answer by fixed rules. */
export function answerWithLeads({ incomplete, ...analysis }: Omit<Analysis, 'answer'>, leads: FirstLeads): Analysis {
  return {
    ...analysis,
    answer: toLeadsAnswer(leads, incomplete && 'No model has judged the evidence'),
    isFromLeads: true,
    examined: leads.examined,
    incomplete: incomplete && { ...incomplete, state: leads.isBlind ? 'not-done' : 'partial' },
  };
}

async function readLeads(
  context: TaskContext,
  parts: InvestigatorParts,
): Promise<{ readonly leads: FirstLeads; readonly actions: readonly AuditedAction[] } | undefined> {
  const step = createStepContext(context, parts);
  const { allowed, manifest, trust } = step;
  if (!allowed.includes('kube_leads') || !manifest.trust.includes(trust) || !getGeneralAnswerer(manifest).usesTools)
    return undefined;
  const { cluster } = parts.self;
  const isHere = (labels: Labels) =>
    labels.get(parts.alerts.clusterLabel ?? DEFAULT_CLUSTER_LABEL)?.includes(cluster) ?? true;
  const alerts = (await loadTaskAlerts(context, parts)).filter(({ labels }) => isHere(labels));
  if (alerts.length === 0) return undefined;
  const addOrigin = (fields: z.infer<typeof LeadFieldsSchema>): FirstLeads => ({
    ...fields,
    origin: `cluster ${cluster} at ${formatTime(parts.runtime.wall())}`,
    examined: [...new Set(alerts.map(({ eventId }) => eventId))],
  });
  if (parts.foundLeads) return { leads: addOrigin(parts.foundLeads), actions: [] };
  const focus = toFocus(alerts.map(({ labels }) => labels));
  const alertedNamespaces = alerts.flatMap(({ labels }) => listNamespaces(labels));
  const node = step.toolContext.node && { ...step.toolContext.node, alertedNamespaces };
  const alerted = { ...step, toolContext: { ...step.toolContext, node } };
  const calls = [{ id: 'leads', name: 'kube_leads', arguments: JSON.stringify(focus) }];
  const asking = appendMessages(EMPTY_TRANSCRIPT, { role: 'assistant', text: '', calls });
  const acted = await act(asking, grantTools(['kube_leads'], alerted), alerted).catch((error: unknown) => {
    // The model can still investigate with its other tools.
    if (context.signal.aborted) throw error;
    parts.runtime.log.warn({ eventId: context.event.id, error }, 'cannot read the leads; continuing without them');
  });
  if (!acted || isWait(acted)) return undefined;
  const fields = LeadFieldsSchema.safeParse(acted.results[0]?.fields).data;
  if (fields === undefined) return undefined;
  const leads = addOrigin(fields);
  return { leads, actions: [...acted.actions, ...(parts.model ? [toInterimAction(leads, context, cluster)] : [])] };
}

/** An alert without a namespace may be about any of them. A label that is no valid name names no object. */
function toFocus(alerts: readonly Labels[]): { readonly namespaces?: string[]; readonly names: string[] } {
  const lists = alerts.map((labels) =>
    listNamespaces(labels).filter((each) => NamespaceSchema.safeParse(each).success),
  );
  const namespaces = [...new Set(lists.flat())];
  const isBounded = lists.every(({ length }) => length > 0) && namespaces.length <= MAX_FOCUS.namespaces;
  const names = [...new Set(alerts.flatMap(listObjectNames))].filter((each) => NameSchema.safeParse(each).success);
  return { namespaces: isBounded ? namespaces : undefined, names: names.slice(0, MAX_FOCUS.names) };
}

function toInterimAction(leads: FirstLeads, { general }: TaskContext, cluster: string): AuditedAction {
  const incomplete = { state: 'partial', cause: 'pending' } as const;
  const analysis = answerWithLeads({ engine: 'offline-rules', usage: NO_USAGE, incomplete }, leads);
  const result: Result = { ...analysis, general: general.name, cluster, specialisations: [], durationMs: 0 };
  return { ...INTERIM_ACTION, payload: result };
}

function addToContext(context: TaskContext, leads: FirstLeads, { redact }: InvestigatorParts): TaskContext {
  const text = formatLeads(leads)
    .map((line) => maskText(line, redact).replaceAll('\n', ' ⏎ '))
    .join('\n');
  const heading = `Leads: what \`kube_leads\` found abnormal in ${leads.origin}, the most likely cause first.`;
  return { ...context, documents: [{ heading, label: 'LEADS', text }] };
}
