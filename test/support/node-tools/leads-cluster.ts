import { setImmediate } from 'node:timers/promises';
import { type Focus, findLeads } from '../../../agents/cluster/leads/find.ts';
import { formatLeads } from '../../../agents/cluster/leads/lead.ts';
import { MaskedReader } from '../../../agents/cluster/masking/masked-reader.ts';
import type { KubeRequest } from '../../../daemon/adapters/kube/client.ts';
import { toClusterError } from '../../../daemon/adapters/kube/cluster-errors.ts';
import { KubeClusterReader } from '../../../daemon/adapters/kube/cluster-reader.ts';
import { readObject, readText } from '../../../lib/fields.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { ago, type Item, NOW } from './leads-objects.ts';

type Line = readonly [text: string, minutesAgo: number];

/** `end` breaks off a list after its first object, and a log before its first line. */
export type Mishap = 'fail' | 'hang' | 'end';

interface RunOptions extends Focus {
  /** By the name of an app or of a Pod, or `previous` for every run that has ended. */
  readonly logs?: Readonly<Record<string, string | readonly Line[]>>;
  readonly readsLogs?: boolean;
  readonly maxLogs?: number;
  /** `tools.kubernetes.namespaces` */
  readonly allowed?: readonly string[];
  readonly forbidden?: readonly string[];
  /** @param resource a plural, `logs`, or a path of the discovery API */
  readonly meddle?: (resource: string, request: KubeRequest) => Mishap | undefined;
}

/** Its deadlines pass only while a request hangs and nothing else is at work. */
class PatientReader extends KubeClusterReader {
  elapsedMs = 0;
  readonly #deadlines: { readonly at: number; readonly end: AbortController }[] = [];

  override withDeadline(signal: AbortSignal, ms: number): AbortSignal {
    const end = new AbortController();
    this.#deadlines.push({ at: this.elapsedMs + ms, end });
    return AbortSignal.any([signal, end.signal]);
  }

  async passTime(isWaiting: () => boolean): Promise<void> {
    for (let turn = 0; turn < 20; turn += 1) await setImmediate();
    const next = isWaiting() ? this.#deadlines.sort((a, b) => a.at - b.at).shift() : undefined;
    this.elapsedMs = next?.at ?? this.elapsedMs;
    next?.end.abort(new DOMException('late', 'TimeoutError'));
  }
}

function refuse(status: number, message: string): never {
  throw toClusterError('GET', status, JSON.stringify({ message }));
}

function discover(path: string, items: readonly Item[]): unknown {
  const custom = items.filter(([, { apiVersion }]) => apiVersion !== undefined);
  if (path === '/apis') return { groups: [{ name: 'acme.example', versions: [{ version: 'v1' }] }] };
  const resources = (path.startsWith('/apis/') ? custom : []).map(([name, object]) => {
    return { name, kind: object.kind, namespaced: readText(object, 'metadata.namespace') !== '', verbs: ['list'] };
  });
  return { resources };
}

function select(plural: string, { namespace, name, query }: KubeRequest, items: readonly Item[]) {
  const labels = (query?.labelSelector?.split(',') ?? []).map((term) => term.split('='));
  return items
    .flatMap(([each, object]) => (each === plural ? [object] : []))
    .filter((each) => !namespace || [namespace, ''].includes(readText(each, 'metadata.namespace')))
    .filter((each) => !name || readText(each, 'metadata.name') === name)
    .filter((each) => labels.every(([key = '', value]) => readObject(each, 'metadata.labels')[key] === value));
}

/** Gathers the leads through the real reader, from an API server in memory that pages its lists. */
export async function runLeads(items: readonly Item[], options: RunOptions = {}) {
  const { namespaces = ['shop'], names, kind, alertedNamespaces, logs = {}, readsLogs = true, maxLogs } = options;
  const { allowed = [], forbidden = [], meddle } = options;
  const requests: KubeRequest[] = [];
  const hanging: KubeRequest[] = [];
  const admit = async (resource: string, request: KubeRequest) => {
    requests.push(request);
    const mishap = meddle?.(resource, request);
    // It ignores its signal, as a stuck connection would.
    if (mishap === 'hang') await new Promise(() => hanging.push(request));
    if (mishap === 'fail' || request.query?.continue === 'broken') refuse(500, 'etcd has no leader');
    if (forbidden.includes(resource)) refuse(403, `${resource} is forbidden: User "reader" cannot list resource`);
    return mishap;
  };
  const read = async (request: KubeRequest): Promise<unknown> => {
    const { resource, name, query } = request;
    const mishap = await admit(typeof resource === 'string' ? resource : resource.plural, request);
    if (typeof resource === 'string') return discover(resource, items);
    if (resource.group === 'metrics.k8s.io') refuse(404, 'not found');
    const all = select(resource.plural, request, items);
    if (name) return all[0] ?? refuse(404, 'not found');
    if (mishap === 'end') return { metadata: { continue: 'broken' }, items: all.slice(0, 1) };
    const [from, to] = [Number(query?.continue ?? 0), Number(query?.continue ?? 0) + Number(query?.limit)];
    return { metadata: to < all.length ? { continue: String(to) } : {}, items: all.slice(from, to) };
  };
  async function* stream(request: KubeRequest): AsyncGenerator<Uint8Array> {
    const { name = '' } = request;
    if ((await admit('logs', request)) === 'end') throw new Error('the connection was reset');
    const log =
      (request.query?.previous === 'true' ? logs.previous : undefined) ??
      logs[name] ??
      logs[name.split('-')[0] ?? ''] ??
      'listening';
    const lines: readonly Line[] = typeof log === 'string' ? [[log, 1]] : log;
    yield Buffer.from(lines.map(([text, minutes]) => `${ago(minutes)} ${text}\n`).join(''));
  }
  const settings = { namespaces: allowed, readsAllGroups: true };
  const cluster = new PatientReader(settings, { connect: async () => ({ read, stream }) });
  const masked = new MaskedReader(cluster, { redact: maskSecrets, readsLogs });
  const reading = { cluster: masked, signal: new AbortController().signal, now: NOW, maxLogs };
  let isDone = false;
  const finding = findLeads({ namespaces, names, kind, alertedNamespaces }, reading).finally(() => {
    isDone = true;
  });
  while (meddle && !isDone) await cluster.passTime(() => !isDone && hanging.some(({ signal }) => !signal?.aborted));
  const found = await finding;
  const strong = found.leads.filter(({ isStrong }) => isStrong).map(({ object }) => object);
  return { ...found, strong, text: formatLeads(found).join('\n'), requests, elapsedMs: cluster.elapsedMs };
}
