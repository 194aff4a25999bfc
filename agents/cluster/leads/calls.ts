import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { readName } from '../summaries/summary.ts';
import { readNamespace } from './inventory.ts';
import type { Workload } from './workloads.ts';

/** A workload's use of a Service, known from its settings or from its errors. */
export interface Call {
  readonly service: JsonObject;
  readonly port?: number;
  /** A line of its log that a failure of this call explains. */
  readonly error?: string;
}

const NO_ANSWER =
  /refused|time[d -]*out|deadline|unreachable|unavailable|no route|no healthy|bad gateway|fetch failed|abort|connect|\b50[234]\b|waiting/i;
/** In the words of Go, Node, glibc, musl, Java, nginx and gRPC. */
export const FAILED_LOOKUP =
  /no such host|\blookup \S+|ENOTFOUND|EAI_AGAIN|getaddrinfo|name resolution|Name or service not known|bad address|UnknownHost|resolve\b|be resolved|name resolver/i;
/** A word after a single slash is part of a path. */
const HOST = /(?<![\w.-]|[^/]\/)([a-z\d][a-z\d.-]{0,252})(?::(\d{2,5}))?/gi;

/** Finds the Services that workloads call. No name is resolved: hosts are compared with the objects. */
export class CallFinder {
  /** By IP address, and as `name.namespace`. */
  readonly #services = new Map<string, JsonObject>();

  constructor(services: readonly JsonObject[], workloads: readonly Workload[]) {
    for (const { pods, services: own } of workloads)
      for (const pod of pods)
        if (own[0] && !readText(pod, 'spec.hostNetwork')) this.#services.set(readText(pod, 'status.podIP'), own[0]);
    for (const service of services) {
      this.#services.set(readText(service, 'spec.clusterIP'), service);
      this.#services.set(`${readName(service)}.${readNamespace(service)}`, service);
    }
  }

  /** @param lines its errors, the most telling first */
  list({ addresses, namespace, services: own }: Workload, lines: readonly string[]): Call[] {
    const isForeign = ({ service }: Call) => !own.includes(service);
    const errors = lines.map((text) => ({ text, named: this.#listNamed(text, namespace).filter(isForeign) }));
    const isFailedCall = (text: string) => NO_ANSWER.test(text) || FAILED_LOOKUP.test(text);
    // In any other error, the name of a Service may as well be that of a table or a file.
    const logged = errors.flatMap(({ text, named }) => named.filter(({ port }) => port || isFailedCall(text)));
    const configured = addresses.flatMap(({ service, port }) => (service ? [{ service, port }] : [])).filter(isForeign);
    const all = Map.groupBy([...configured, ...logged], ({ service }) => service);
    return [...all].map(([service, uses]) => {
      const isConfigured = configured.some((each) => each.service === service);
      const fitting = errors.find(({ text, named }) => {
        if (named.some((each) => each.service === service)) return isFailedCall(text) || isConfigured;
        return isFailedCall(text) && isConfigured && named.length === 0;
      });
      return { service, port: uses.findLast(({ port }) => port)?.port, error: fitting?.text };
    });
  }

  #listNamed(line: string, namespace: string): Call[] {
    return listHosts(line).flatMap(({ host, port }) => {
      const labels = host.replace(/\.svc(?:\..*)?$/, '').split('.');
      const names = [host, labels.slice(-2).join('.'), labels.length === 1 && `${host}.${namespace}`];
      const service = names.map((name) => name && this.#services.get(name)).find(Boolean);
      // The port of a Pod need not be that of its Service.
      const isOfService = service && (!/^[\d.]+$/.test(host) || host === readText(service, 'spec.clusterIP'));
      return service ? [{ service, port: isOfService ? port : undefined }] : [];
    });
  }
}

export function listHosts(line: string): { readonly host: string; readonly port?: number }[] {
  return [...line.matchAll(HOST)].map(([, host = '', port]) => ({
    host: host.toLowerCase().replace(/\.+$/, ''),
    port: port === undefined ? undefined : Number(port),
  }));
}

export function mentions(lines: readonly string[], word: string): boolean {
  return lines.some((line) => new RegExp(`(?<![\\w-])${RegExp.escape(word)}(?![\\w-])`, 'i').test(line));
}
