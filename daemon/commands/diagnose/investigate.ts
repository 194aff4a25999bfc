import type { FoundLeads } from '#agents/cluster/leads/find.ts';
import { createDefaultParts } from '#agents/handlers.ts';
import type { DiagnosisView } from '#protocols/api/diagnosis.ts';
import { formatChangeHeadline } from '#protocols/display/change-text.ts';
import { MeshError } from '#protocols/errors.ts';
import { isCodeTool } from '#protocols/manifest.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { Result } from '#protocols/work/result.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import { type Redact, redactJson } from '#roles/text/secrets/redact.ts';
import { buildProviderUrl } from '../../adapters/model/addresses.ts';
import { createPrometheusReader } from '../../adapters/prometheus/prometheus.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import { loadGenerals } from '../../adapters/templates/generals.ts';
import type { Config } from '../../node/config/config.ts';
import { buildModelPlan, type ConfiguredProvider, listConfiguredProviders } from '../../node/models/model-plan.ts';
import { composeAttendedModel } from '../review/attended-model.ts';
import { runGenerals } from '../review/generals.ts';
import { MemoryLog } from '../review/memory-log.ts';
import { formatAssumedNote, MODEL_FIX, sumUsage, toGeneralReview } from '../review/report.ts';
import { PEER, SILENT_LOG, SILENT_METER } from '../review/standalone.ts';
import { createAlert } from './alert.ts';
import { fitForPrompt } from './prompt-leads.ts';
import type { Target } from './target.ts';

const GENERAL = 'triage-general';
const WITHHELD_NOTE = `${WITHHELD} replaces a value that may be secret. The person can show it with the option --show-values KEY.`;

/** What a model is asked with. */
export interface Inquiry {
  readonly config: Config;
  /** What is wrong, in the person's words. */
  readonly symptom?: string;
  readonly prometheus?: Config['tools']['prometheus'];
}

interface InvestigationParts {
  /** The model starts from the leads that the person saw, and the cluster is not read twice. */
  readonly found: FoundLeads;
  readonly cluster: ClusterReader;
  readonly redact: Redact;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
}

/**
 * Gives the triage general an alert about the target, as a node would.
 * @throws MeshError `usage` if no model is configured
 */
export async function investigate(
  { context, scope }: DiagnosisView,
  target: Target,
  { config, symptom, prometheus: metrics }: Inquiry,
  { found, cluster, redact, signal, onProgress }: InvestigationParts,
): Promise<Partial<DiagnosisView>> {
  const providers = listConfiguredProviders(config.model);
  const recipients = listRecipients(config, providers);
  if (recipients.length === 0) throw new MeshError('usage', { problem: 'no model is configured' }, { fix: MODEL_FIX });
  const loaded = await loadGenerals({ own: config.node.generalsDir });
  const own = loaded.manifests.get(GENERAL);
  if (own === undefined) throw new MeshError('not-found', { what: 'general', id: GENERAL });
  // There is no forge, no history of events, and no service.
  const tools = own.tools.filter((tool) => !isCodeTool(tool) && tool !== 'recent_changes');
  const manifest = { ...own, tools, labels: [], approval: [], endpoint: undefined };
  const runtime = createRuntime(SILENT_LOG);
  const log = new MemoryLog(PEER, runtime.ulid(), redact);
  const stores = { journal: log, tables: log, runtime, meter: SILENT_METER, redact };
  const onStep = (_general: string, step: string) => onProgress(`Model: ${step}`);
  const onAssumed = (assumed: AssumedContext) => onProgress(formatAssumedNote(assumed));
  const model = composeAttendedModel(config.model, { ...stores, onStep, onAssumed });
  const { org, region } = config.node;
  const card = { peer: PEER, name: 'diagnose', org, cluster: context, region, roles: [], generals: [], version: '' };
  const url = metrics?.url;
  const prometheus = metrics && url !== undefined ? createPrometheusReader({ ...metrics, url }) : undefined;
  const parts = {
    ...createDefaultParts({ ...card, tools: prometheus ? ['kubernetes', 'prometheus'] : ['kubernetes'] }),
    ...stores,
    ...loaded,
    manifests: new Map([[GENERAL, manifest]]),
    model,
    nodeTools: { cluster, prometheus, withheldNote: WITHHELD_NOTE },
    foundLeads: fitForPrompt(found),
    reviewDefaults: () => [],
  };
  const data = url === undefined ? 'cluster data' : `cluster data and metrics of Prometheus at ${new URL(url).host}`;
  onProgress(`Sending ${data} to ${recipients.join(', or ')}`);
  const event = createAlert({ ...target, scope, symptom: symptom && redact(symptom) }, org, runtime);
  const ignore = () => undefined;
  const [outcome] = await runGenerals(
    { event, manifests: [manifest], signal, onRequested: ignore, onDone: ignore },
    parts,
  );
  const usage = sumUsage(log.records, providers);
  if (outcome === undefined || signal.aborted)
    return { state: 'partial', problem: 'the command was interrupted', usage };
  const { problem, fix } = toGeneralReview(outcome, model.getFailure(GENERAL));
  const summary = formatSummary(outcome.result);
  const { findings, recommendations, confidence } = outcome.result.answer;
  const diagnosis = getAnswerer(outcome.result).judges ? { summary, findings, recommendations, confidence } : undefined;
  const texts = redactJson({ diagnosis, problem, fix }, redact) as Partial<DiagnosisView>;
  return { ...texts, ...((problem !== undefined || diagnosis === undefined) && { state: 'partial' }), usage };
}

/** The summary includes the verdict on changes, which a node words for an alert. */
function formatSummary({ answer: { summary }, change }: Result): string {
  if (change === undefined) return summary;
  return summary.replaceAll(formatChangeHeadline(change), () => formatChangeHeadline(change, 'the problem'));
}

/** Includes the models that are asked if the first fails or is unsure. */
function listRecipients({ model }: Config, providers: readonly ConfiguredProvider[]): string[] {
  const { small, large } = buildModelPlan(model, providers).classes;
  return [...new Set([...small, ...large])].flatMap((choice) =>
    providers
      .filter(({ models }) => models.includes(choice))
      .map((provider) => `${choice.model} at ${buildProviderUrl(provider, '').host}`),
  );
}
