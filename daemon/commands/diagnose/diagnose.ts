import { findLeads } from '#agents/cluster/leads/find.ts';
import { MaskedReader } from '#agents/cluster/masking/masked-reader.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import type { DiagnosisView } from '#protocols/api/diagnosis.ts';
import { MeshError } from '#protocols/errors.ts';
import { createRedactor } from '#roles/text/secrets/redact.ts';
import { KubeClusterReader } from '../../adapters/kube/cluster-reader.ts';
import { SYSTEM_TIMERS } from '../../adapters/network/timers.ts';
import type { Config } from '../../node/config/config.ts';
import { collectSecrets } from '../../node/secrets.ts';
import { keepAlive } from '../review/standalone.ts';
import { type ConnectRequest, connect } from './connect.ts';
import { aimCommand, withOwnFix } from './fixes.ts';
import type { Inquiry } from './investigate.ts';
import { parseOperands } from './operands.ts';
import { checkNamespace, findTarget, type TargetParts } from './target.ts';
import { OPTION_TERMS, TOOL_TERMS } from './terms.ts';

export interface DiagnoseRequest extends ConnectRequest {
  /** `web`, `deployment/web` or `deploy`, `web` */
  readonly operands: readonly string[];
  readonly selector?: string;
  /** Default: that of the context. */
  readonly namespace?: string;
  readonly isAllNamespaces: boolean;
}

export interface DiagnoseOptions {
  readonly settings: Config['tools']['kubernetes'];
  /** Absent: no model is asked. */
  readonly inquiry?: Inquiry;
  /** The leads are for the user's own agent, so there are only as many as suit a prompt. Errors name its arguments. */
  readonly isForAgent?: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** Called before a model is asked. */
  readonly onLeads?: (view: DiagnosisView) => Promise<void>;
}

const MAX_LEADS = 100;
/** Includes the time of a credential plugin. */
const CONNECT_TIMEOUT_MS = 15_000;

/**
 * Investigates a cluster in this process, with the code of a node.
 * @throws MeshError `usage`, `not-found`, `cluster-unknown`, `cluster-refused`, `cluster-unavailable`
 */
export async function diagnose(request: DiagnoseRequest, options: DiagnoseOptions): Promise<DiagnosisView> {
  const { settings, inquiry, onProgress } = options;
  const terms = options.isForAgent ? TOOL_TERMS : OPTION_TERMS;
  if (request.isAllNamespaces && request.namespace !== undefined) {
    const problem = `${terms.allNamespaces} cannot be combined with ${terms.namespace}`;
    throw new MeshError('usage', { problem }, { fix: 'Omit one of them.' });
  }
  const operands = parseOperands(request.operands, request.selector, terms);
  const ended = new AbortController();
  using stack = new DisposableStack();
  stack.use(keepAlive());
  stack.defer(() => ended.abort());
  const signal = AbortSignal.any([options.signal, ended.signal]);
  const { client, context, namespace: own } = connect(request, signal);
  const namespace = request.isAllNamespaces ? undefined : (request.namespace ?? own);
  onProgress(`Reading the cluster of the context ${context}`);
  const cluster = new KubeClusterReader({ ...settings, readsAllGroups: true }, { connect: async () => client });
  const redact = createRedactor(inquiry ? collectSecrets(inquiry.config) : []);
  const masked = new MaskedReader(cluster, { redact, readsLogs: true });
  const late = (problem: string) => new MeshError('cluster-unavailable', { request: 'GET pods', problem });
  const check = <T>(work: (parts: TargetParts) => Promise<T>) =>
    runWithTimeout(
      (signal) => work({ client, cluster, signal, terms, onNote: onProgress }),
      { ms: CONNECT_TIMEOUT_MS, signal, late },
      SYSTEM_TIMERS,
    ).catch((error: unknown) => Promise.reject(withOwnFix(error, request, masked.redact, terms)));
  const allowed = settings.namespaces;
  const target = await check((parts) => findTarget({ ...operands, namespace, allowed }, parts));

  const { kind, names } = target;
  const found = await findLeads(
    { namespaces: target.namespace === undefined ? undefined : [target.namespace], names, kind },
    {
      cluster: masked,
      signal,
      now: Date.now(),
      maxLeads: options.isForAgent ? undefined : MAX_LEADS,
      maxLogs: Infinity,
    },
  );
  signal.throwIfAborted();
  if (found.isBlind) {
    // The leads have only a text for the failure, but the exit code depends on its status.
    await check((parts) => checkNamespace({ namespace: target.namespace, allowed }, parts));
    throw withOwnFix(late(found.unread.join('; ')), request, redact, terms);
  }
  const unread = [...target.unread.map(masked.redact), ...found.unread];
  const leads = found.leads.map(({ isStrong, object, title, evidence, command }) => {
    return { isStrong, object, title, evidence, command: aimCommand(command, request) };
  });
  const { scope, omitted, coverage: examined = { kinds: [], objects: 0, logs: 0 }, skipped } = found;
  const state = unread.length > 0 ? 'partial' : 'complete';
  const view: DiagnosisView = { state, context, scope, leads, omitted, examined, skipped, unread };
  await options.onLeads?.(view);
  if (inquiry === undefined) return view;
  const { investigate } = await import('./investigate.ts');
  const parts = { found: { ...found, unread }, cluster, redact, signal, onProgress };
  const { diagnosis, ...rest } = await investigate(view, target, inquiry, parts);
  const recommendations = diagnosis?.recommendations.map((text) => aimCommand(text, request)) ?? [];
  return { ...view, ...rest, diagnosis: diagnosis && { ...diagnosis, recommendations } };
}
