import { findLeads } from '#agents/cluster/leads/find.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import type { DiagnosisView } from '#protocols/api/diagnosis.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { createRedactor } from '#roles/text/secrets/redact.ts';
import { KubeClusterReader } from '../../adapters/kube/cluster-reader.ts';
import { SYSTEM_TIMERS } from '../../adapters/network/timers.ts';
import type { Config } from '../../node/config/config.ts';
import { collectSecrets } from '../../node/secrets.ts';
import { keepAlive } from '../review/standalone.ts';
import { type ConnectRequest, connect } from './connect.ts';
import { findTarget } from './target.ts';

export interface DiagnoseRequest extends ConnectRequest {
  readonly workload?: string;
  /** Default: that of the context. */
  readonly namespace?: string;
  readonly isAllNamespaces: boolean;
}

export interface DiagnoseOptions {
  readonly settings: Config['tools']['kubernetes'];
  /** Absent: no model is asked. */
  readonly config?: Config;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** Called before a model is asked. */
  readonly onLeads: (view: DiagnosisView) => Promise<void>;
}

const MAX_LEADS = 100;
/** Includes the time of a credential plugin. */
const CONNECT_TIMEOUT_MS = 15_000;

/**
 * Investigates a cluster in this process, with the code of a node.
 * @throws MeshError `usage`, `not-found`, `cluster-unknown`, `cluster-refused`, `cluster-unavailable`
 */
export async function diagnose(request: DiagnoseRequest, options: DiagnoseOptions): Promise<DiagnosisView> {
  const { settings, config, onProgress } = options;
  const ended = new AbortController();
  using stack = new DisposableStack();
  stack.use(keepAlive());
  stack.defer(() => ended.abort());
  const signal = AbortSignal.any([options.signal, ended.signal]);
  const { client, context, namespace: own } = connect(request, signal);
  const namespace = request.isAllNamespaces ? undefined : (request.namespace ?? own);
  onProgress(`Reading the cluster of the context ${context}`);
  const late = (problem: string) => new MeshError('cluster-unavailable', { request: 'GET pods', problem });
  const target = await runWithTimeout(
    (signal) => findTarget({ ...request, namespace, allowed: settings.namespaces }, client, signal),
    { ms: CONNECT_TIMEOUT_MS, signal, late },
    SYSTEM_TIMERS,
  ).catch((error: unknown) => Promise.reject(withOwnFix(error, request)));

  const cluster = new KubeClusterReader({ ...settings, readsAllGroups: true }, { connect: async () => client });
  const redact = createRedactor(config ? collectSecrets(config) : []);
  const focus = {
    namespaces: target.namespace === undefined ? undefined : [target.namespace],
    names: target.workload && [target.workload.name],
  };
  const found = await findLeads(focus, {
    cluster,
    redact,
    signal,
    now: Date.now(),
    readsLogs: true,
    maxLeads: MAX_LEADS,
    maxLogs: Infinity,
  });
  signal.throwIfAborted();
  if (found.isBlind) throw withOwnFix(late(found.unread.join('; ')), request);
  const unread = [...target.unread, ...found.unread];
  const leads = found.leads.map(({ isStrong, object, title, evidence, command }) => {
    return { isStrong, object, title, evidence, command: aimCommand(command, request) };
  });
  const { scope, omitted, coverage: examined = { kinds: [], objects: 0, logs: 0 }, skipped } = found;
  const state = unread.length > 0 ? 'partial' : 'complete';
  const view: DiagnosisView = { state, context, scope, leads, omitted, examined, skipped, unread };
  await options.onLeads(view);
  if (config === undefined) return view;
  const { investigate } = await import('./investigate.ts');
  const { diagnosis, ...rest } = await investigate(view, target, { config, cluster, redact, signal, onProgress });
  const recommendations = diagnosis?.recommendations.map((text) => aimCommand(text, request)) ?? [];
  return { ...view, ...rest, diagnosis: diagnosis && { ...diagnosis, recommendations } };
}

/** A pasted command must reach the cluster that was read, which may not be the current one. */
function aimCommand(command: string, { kubeconfig, context }: DiagnoseRequest): string {
  const flags = Object.entries(omitUndefined({ kubeconfig, context })).flatMap(([name, value]) => [`--${name}`, value]);
  return command.replace(/(?<=^|`)kubectl(?= )/g, () => joinShellWords(['kubectl', ...flags]));
}

/** The default fixes are for the operator of a node. */
function withOwnFix(error: unknown, request: DiagnoseRequest): unknown {
  const check = `Run \`${aimCommand('kubectl get pods', request)}\`, which also lets a credential plugin sign you in`;
  if (hasCode(error, 'cluster-unavailable')) {
    const { request = '', problem = '' } = error.facts;
    const fix = `${check}. If that fails too, check your network and the server in the kubeconfig.`;
    return new MeshError('cluster-unavailable', { request, problem }, { cause: error, fix });
  }
  if (!hasCode(error, 'cluster-refused')) return error;
  const { request: sent = '', status = 0, problem = '' } = error.facts;
  const fix =
    status === 403
      ? 'Pass a namespace that you may read with -n, or ask an administrator for the role `view` there.'
      : `${check}, or renew the credentials in the kubeconfig.`;
  return new MeshError('cluster-refused', { request: sent, status, problem, fix }, { cause: error });
}
