import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { type Container, chooseContainer, hasLog, listContainers } from '../../logs/containers.ts';
import { readLastErrors } from '../../logs/last-errors.ts';
import { readName } from '../../summaries/summary.ts';
import { formatSubject } from '../draft.ts';
import type { Examined } from '../scene.ts';
import { type PodLog, weighLog } from '../trouble.ts';
import { readEach, type Survey } from './survey.ts';

/** A kubelet that hangs must leave time for the others. */
const LOG_MS = 5_000;
/** Further containers and Pods of a workload are read only up to this total, which the reader sends without waiting. */
const MAX_WITH_FURTHER_LOGS = 50;

const GONE = /^pods "[^"]*" not found/;

interface Source {
  readonly workload: Examined;
  readonly pod: JsonObject;
  readonly container: Container;
  readonly key: string;
}

/** Reads logs within a budget, and keeps the most telling one of each workload. */
export class Logs {
  /** By the subjects of the workloads. */
  readonly best = new Map<string, PodLog>();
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
  async read(workloads: readonly Examined[], survey: Survey, reserve = 0): Promise<void> {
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
  reportUnread(workloads: readonly Examined[], { gaps, inventory }: Survey): void {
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

  async #read({ workload, pod, container, key }: Source, survey: Survey): Promise<void> {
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
    const [found, name] = [{ ...log, pod: readName(pod) }, formatSubject(workload)];
    const known = this.best.get(name);
    if (known === undefined || weighLog(found, survey.inventory.now) > weighLog(known, survey.inventory.now))
      this.best.set(name, found);
  }
}

/** A workload that fails has one log that matters. A Pod that was evicted or has not started has none. */
function listSources(workload: Examined, now: number): Source[] {
  const { failing, fault, pods } = workload;
  if (fault && !['run', 'memory'].includes(fault.stage) && !fault.isMild) return [];
  const isFailing = fault !== undefined && ['run', 'memory'].includes(fault.stage) && failing.length > 0;
  const running = pods.filter(
    (pod) => readText(pod, 'status.phase') === 'Running' && !readText(pod, 'metadata.deletionTimestamp'),
  );
  return (isFailing ? failing.slice(0, 1) : running).flatMap((pod) => {
    const chosen = chooseContainer(pod, false, now);
    const others = isFailing
      ? []
      : listContainers(pod).filter(
          ({ name, status }) => name !== chosen?.name && readText(status, 'state.running.startedAt'),
        );
    return [...(chosen ? [chosen] : []), ...others]
      .filter((container) => container.status !== undefined && hasLog(container, false))
      .map((container) => ({
        workload,
        pod,
        container,
        key: `${workload.namespace}/${container.pod}/${container.name}`,
      }));
  });
}
