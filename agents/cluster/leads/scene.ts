import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import type { LastErrors } from '../logs/last-errors.ts';
import type { History } from '../rollouts.ts';
import { readName } from '../summaries/summary.ts';
import type { Health } from './health.ts';
import type { Inventory } from './inventory.ts';
import type { Workload } from './workloads.ts';

/** A workload, and what is known of it. Logs and rollouts are read only for a few. */
export interface Examined extends Workload, Health {
  readonly isNamed: boolean;
  log?: LastErrors;
  rollout?: History & { readonly revisions: number; readonly created: string };
}

/** What the checks look at. They read nothing themselves. */
export interface Scene {
  readonly inventory: Inventory;
  readonly workloads: readonly Examined[];
  /** Those of the alert or the question. */
  readonly names: readonly string[];
  readonly isWholeCluster: boolean;
}

export function listErrors({ log }: Examined): readonly string[] {
  return log?.hasErrors ? log.lines : [];
}

export function listCallers(service: JsonObject, { workloads }: Scene): Examined[] {
  return workloads.filter((each) => !each.services.includes(service) && calls(each, service));
}

/** Whether a workload has the address of a Service in a variable or in an error. */
export function calls(workload: Examined, service: JsonObject): boolean {
  if (workload.addresses.some((address) => address.service === service)) return true;
  const errors = listErrors(workload);
  if (errors.length === 0) return false;
  const hosts = [readName(service), readText(service, 'spec.clusterIP')].filter((host) => host && host !== 'None');
  return hosts.some((host) => mentions(errors, host));
}

export function mentions(lines: readonly string[], word: string): boolean {
  return lines.some((line) => new RegExp(`(?<![\\w-])${RegExp.escape(word)}(?![\\w-])`, 'i').test(line));
}
