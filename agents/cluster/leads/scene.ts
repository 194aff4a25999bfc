import type { JsonObject } from '#lib/json.ts';
import { COMMON_KINDS } from '#roles/ports/node-tools.ts';
import type { History } from '../rollouts.ts';
import { createValuePolicy, type ValuePolicy } from '../withhold.ts';
import { type Call, CallFinder, FAILED_LOOKUP } from './calls.ts';
import { DNS_NAMESPACE, DNS_SERVICE, needsDns } from './causes.ts';
import { formatSubject, type Subject, toSubject } from './draft.ts';
import { assessHealth } from './health.ts';
import { type Inventory, KINDS } from './inventory.ts';
import type { Health } from './pod-faults.ts';
import type { Scope } from './reading/other-kinds.ts';
import { listReferences } from './references.ts';
import { findMainError, findTrouble, type PodLog, type Trouble } from './trouble.ts';
import { findNamed, listWorkloads, type Workload } from './workloads.ts';

/** A workload, and what is known of it. Rollouts are read only for a few. */
export interface ExaminedWorkload extends Workload, Health {
  readonly isNamed: boolean;
  readonly log?: PodLog;
  /** What its log says about its trouble, the most telling line first. */
  readonly errors: readonly string[];
  readonly trouble?: Trouble;
  readonly calls: readonly Call[];
  rollout?: History & { readonly revisions: number; readonly created: string };
}

/** What the checks look at. They read nothing themselves. */
export class Scene {
  readonly inventory: Inventory;
  readonly workloads: readonly ExaminedWorkload[];
  /** Those of the alert or the question. */
  readonly names: readonly string[];
  readonly isWholeCluster: boolean;
  readonly #scope: Scope;
  readonly #behind = new Map<JsonObject, ExaminedWorkload[]>();
  readonly #callers = new Map<JsonObject, ExaminedWorkload[]>();

  /** @param logs by the subjects of the workloads */
  constructor(inventory: Inventory, scope: Scope, logs: ReadonlyMap<string, PodLog>) {
    [this.inventory, this.#scope, this.names] = [inventory, scope, scope.names];
    this.isWholeCluster = scope.namespaces.length === 0;
    const found = listWorkloads(inventory);
    const own = found.filter((each) => this.isInScope(each));
    const named = new Set(findNamed(own, [...scope.names, ...this.#listReferredNames()]));
    const finder = new CallFinder(inventory.list('services'), found);
    const dns = inventory.find('services', DNS_NAMESPACE, DNS_SERVICE);
    this.workloads = found.map((workload): ExaminedWorkload => {
      const [health, log] = [assessHealth(workload, inventory), logs.get(formatSubject(workload))];
      const errors = listErrors(health, log, inventory.now);
      const trouble = findTrouble(health.fault, log, inventory.now);
      const lookups = dns && needsDns({ ...workload, errors }) && !workload.services.includes(dns) ? [dns] : [];
      const error = errors.find((line) => FAILED_LOOKUP.test(line));
      const calls = [...finder.list(workload, errors), ...lookups.map((service) => ({ service, port: 53, error }))];
      return { ...workload, ...health, isNamed: named.has(workload), log, errors, trouble, calls };
    });
    for (const workload of this.workloads) {
      for (const service of workload.services) this.#behind.getOrInsert(service, []).push(workload);
      for (const { service } of workload.calls) this.#callers.getOrInsert(service, []).push(workload);
    }
  }

  /** Other namespaces are read only because a failing call leads there. */
  isInScope({ namespace }: Subject): boolean {
    return this.isWholeCluster || this.#scope.namespaces.includes(namespace);
  }

  /** Whether the leads are for alerts, and these name other namespaces than the subject's, or none. */
  isBesideAlerts({ namespace }: Subject): boolean {
    return this.isWholeCluster && this.#scope.alertedNamespaces?.includes(namespace) === false;
  }

  isNamed({ kind, name }: Subject): boolean {
    return this.names.includes(name) && (this.#scope.kind?.aliases.includes(kind.toLowerCase()) ?? true);
  }

  /** The names of an alert have no kind, and an Ingress or an autoscaler usually has the name of its workload. */
  isAskedAbout(subject: Subject): boolean {
    return (
      this.isNamed(subject) &&
      (this.#scope.kind !== undefined || !this.workloads.some(({ name }) => name === subject.name))
    );
  }

  createValuePolicy(resource: 'pods' | 'configmaps', namespace: string): ValuePolicy {
    return createValuePolicy(this.#scope.showValues, COMMON_KINDS[resource], namespace);
  }

  listBehind(service: JsonObject): readonly ExaminedWorkload[] {
    return this.#behind.get(service) ?? [];
  }

  listCallers(service: JsonObject): readonly ExaminedWorkload[] {
    return this.#callers.get(service) ?? [];
  }

  /** Adds the workloads that these call, directly or through others. */
  addDependencies(start: readonly ExaminedWorkload[]): ExaminedWorkload[] {
    const found = new Set(start);
    for (const { calls } of found)
      for (const { service } of calls) for (const each of this.listBehind(service)) found.add(each);
    return [...found];
  }

  /** Who asks about an Ingress, an autoscaler or a custom route also asks about what it leads to. */
  #listReferredNames(): string[] {
    const known = (['ingresses', 'horizontalpodautoscalers'] as const).flatMap((resource) =>
      this.inventory
        .list(resource)
        .filter((each) => this.isNamed(toSubject(KINDS[resource], each)))
        .flatMap(({ spec }) => listReferences(spec)),
    );
    const others = [...this.inventory.others.values()].filter((each) => this.isNamed(toSubject(each.kind, each)));
    return [...known, ...others.flatMap(({ references }) => references)]
      .filter(({ kind }) => ['Service', 'Deployment', 'StatefulSet'].includes(kind))
      .map(({ name }) => name);
  }
}

/** A program that waits for another says so without a word of failure. */
function listErrors({ fault }: Health, log: PodLog | undefined, now: number): string[] {
  const main = findMainError(log, now);
  const lines = log && (main || fault?.isSymptom) ? log.lines.toReversed() : [];
  return [...new Set([...(main ? [main.text] : []), ...lines])];
}
