import { BoundedMap } from '#lib/bounded-map.ts';
import type { MeshEvent } from '#protocols/events/event.ts';

const MAX_REPOSITORIES = 10_000;

/**
 * GitHub Actions reports a failure twice, as a workflow run and as its check suite. The run is announced long before it
 * ends, so where runs are reported the suite raises no alarm. For a hook without them the suite is the only report.
 */
export class ReportedWorkflows {
  readonly #repositories = new BoundedMap<string, true>(MAX_REPOSITORIES);

  /** Returns the event, or a downgraded copy if another event raises the alarm. */
  dedupeAlarm(event: MeshEvent): MeshEvent {
    const { type, kind, repository, data } = event;
    if (type.startsWith('com.github.workflow_run.')) this.#repositories.set(repository, true);
    const isAlarm = kind === 'needs_attention' && type === 'com.github.check_suite.completed';
    const isRepeat = isAlarm && data.facts?.app === 'github-actions' && this.#repositories.has(repository);
    return isRepeat ? { ...event, kind: 'check_completed' } : event;
  }
}
