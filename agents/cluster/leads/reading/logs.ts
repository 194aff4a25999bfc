import { readObject, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { type Container, chooseContainer, hasFailedRecently, hasLog, listContainers } from '../../logs/containers.ts';
import { readLastErrors } from '../../logs/last-errors.ts';
import { readName } from '../../summaries/summary.ts';
import { formatSubject } from '../draft.ts';
import type { ExaminedWorkload } from '../scene.ts';
import { FAILED_WEIGHT, type PodLog, weighLog } from '../trouble.ts';
import { readEach, type Survey } from './survey.ts';

/** A kubelet that hangs must leave time for the others. */
const LOG_MS = 5_000;
/** Further containers and Pods of a workload are read only up to this total, which the reader sends without waiting. */
const MAX_WITH_FURTHER_LOGS = 50;

const GONE = /^pods "[^"]*" not found/;

interface Source {
  readonly workload: ExaminedWorkload;
  readonly pod: JsonObject;
  readonly container: Container;
  readonly key: string;
  readonly hasFailed?: boolean;
}

type RankedLog = PodLog & { readonly hasFailed: boolean };

/** Reads logs within a budget, and keeps the most telling one of each workload. */
export class Logs {
  /** By the subjects of the workloads. */
  readonly best = new Map<string, RankedLog>();
  readonly #max: number;
  readonly #tried = new Set<string>();
  #count = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Reads one log of each workload, and then further ones.
   * @param workloads the most useful first
   * @param reserve how many reads are left for a later call
   */
  async read(workloads: readonly ExaminedWorkload[], survey: Survey, reserve = 0): Promise<void> {
    const isNew = ({ key }: Source) => !this.#tried.has(key);
    const lists = workloads.map((workload) => listSources(workload, survey.inventory.now));
    const first = lists.flatMap((sources) => sources.slice(0, 1)).filter(isNew);
    const further = lists
      .flatMap((sources) => [...sources.entries()].slice(1))
      .sort(([a], [b]) => a - b)
      .map(([, source]) => source)
      .filter(isNew)
      .slice(0, Math.max(0, MAX_WITH_FURTHER_LOGS - this.#tried.size - first.length));
    const chosen = [...first, ...further].slice(0, Math.max(0, this.#max - reserve - this.#tried.size));
    await readEach(chosen, survey.signal, (source) => this.#read(source, survey));
  }

  /** The log of a workload that fails or was named is a gap. The others are only counted. */
  reportUnread(workloads: readonly ExaminedWorkload[], { gaps, inventory }: Survey): void {
    const reason = 'beyond the limits on time and requests';
    const lists = workloads.map((workload) => listSources(workload, inventory.now));
    const unread = lists.flatMap((sources) => sources.slice(0, 1)).filter(({ key }) => !this.#tried.has(key));
    const needed = unread.filter(({ workload }) => workload.isNamed || workload.fault !== undefined);
    const further = lists.flatMap((sources) => sources.slice(1)).filter(({ key }) => !this.#tried.has(key)).length;
    for (const { workload } of needed) gaps.add(`the log of ${workload.name}`, reason);
    if (unread.length > needed.length)
      gaps.add(`the logs of ${plural(unread.length - needed.length, 'ready workload')}`, reason, false);
    if (further > 0) gaps.add(`the logs of ${plural(further, 'further container')}`, reason, false);
  }

  async #read({ workload, pod, container, key, hasFailed = false }: Source, survey: Survey): Promise<void> {
    const { cluster, redact, gaps, signal } = survey;
    const [subject, deadline] = [`the log of ${workload.name}`, cluster.withDeadline(signal, LOG_MS)];
    const reading = readLastErrors(pod, { cluster, redact, signal: deadline, now: survey.inventory.now }, container);
    // The end of the step says nothing about this log, which then counts as not begun.
    const log = await gaps.read(
      { subject, deadline },
      reading.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error))),
    );
    if (log === undefined && signal.aborted) return;
    this.#tried.add(key);
    if (log === undefined) return;
    // A rollout may have replaced the Pod since it was listed.
    if (log.problem) gaps.add(subject, log.problem, workload.fault !== undefined || !GONE.test(log.problem));
    else this.#count += 1;
    const [found, name] = [{ ...log, pod: readName(pod), hasFailed }, formatSubject(workload)];
    const known = this.best.get(name);
    // Only a serious error says more than the log of the container that failed.
    const weigh = (each: RankedLog) =>
      Math.max(weighLog(each, survey.inventory.now), each.hasFailed ? FAILED_WEIGHT : 0);
    if (known === undefined || weigh(found) > weigh(known)) this.best.set(name, found);
  }
}

/** A program that fails has one log that matters. If it has recovered or only waits, those of the running ones follow. */
function listSources(workload: ExaminedWorkload, now: number): Source[] {
  const { failing, fault, pods } = workload;
  const toSource = (pod: JsonObject, container: Container | undefined): Source | [] => {
    if (container?.status === undefined || !hasLog(container, false)) return [];
    const run = hasFailedRecently(container, now) ? 'failed' : 'current';
    return { workload, pod, container, key: `${workload.namespace}/${container.pod}/${container.name}/${run}` };
  };
  // A Pod that was evicted or has not started has no log.
  const failed = fault && ['run', 'memory'].includes(fault.stage) ? failing.slice(0, 1) : [];
  const first = failed
    .flatMap((pod) => toSource(pod, chooseContainer(pod, false, now)))
    .map((source) => ({ ...source, hasFailed: true }));
  if (first.length > 0 && !fault?.isMild) return first;
  const running = pods
    .filter((pod) => !readText(pod, 'metadata.deletionTimestamp'))
    .flatMap((pod) => {
      const main = chooseContainer(pod, false, now)?.name;
      return listContainers(pod)
        .filter(({ status }) => 'running' in readObject(status, 'state'))
        .sort((a, b) => Number(b.name === main) - Number(a.name === main))
        .flatMap((container) => toSource(pod, { ...container, failedAt: 0 }));
    });
  return [...first, ...running.filter(({ key }) => key !== first[0]?.key)];
}
