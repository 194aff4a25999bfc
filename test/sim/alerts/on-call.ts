import assert from 'node:assert/strict';
import { recallEndings } from '../../../agents/investigate/endings/recall.ts';
import { loadRemarkStates } from '../../../agents/review/outcomes/remark-states.ts';
import { runCommand } from '../../../operator/incidents/commands.ts';
import { createIncidentsApi } from '../../../operator/incidents/incidents.ts';
import { Queries } from '../../../operator/queries.ts';
import { Summaries } from '../../../operator/results/summaries.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { alertEvent } from '../../support/alerting/alert-event.ts';
import type { Labels } from '../../support/alerting/transcript.ts';
import type { AlertMesh } from './mesh.ts';

/** Returns what a person can ask a node of the simulated mesh. Time passes until each answer is there. */
export function connect(mesh: AlertMesh, name: string) {
  const { replica, roster, runtime, card } = mesh.node(name);
  const logs = { journal: replica, tables: replica.tables, roster, runtime, redact: maskSecrets };
  const queries = new Queries({ self: card.peer }, { ...logs, openEvents: () => 0 });
  const summaries = new Summaries({ ...logs, loadRemarks: (subject) => loadRemarkStates(subject, logs) });
  const { nameOf, findOfflineHolder } = queries;
  const parts = { ...logs, summaries, nameOf, findOfflineHolder, findEvent: (id: string) => queries.findEvent(id) };
  const api = createIncidentsApi(card, parts);
  const wait = async <T>(work: T | Promise<T>): Promise<T> => {
    let isOver = false;
    const result = Promise.resolve(work);
    void Promise.allSettled([result]).then(() => (isOver = true));
    for (let ms = 0; !isOver; ms += 10) {
      assert.ok(ms < 60_000, 'the node does not answer');
      await mesh.clock.runUntil(mesh.clock.now + 10);
    }
    return result;
  };
  return {
    list: async (all = false) => (await wait(api.incidents({ all, limit: 50 }))).items,
    page: (id: string) => wait(api.incident({ id })),
    event: async (id: string) => (await wait(loadEventHistory(id as EventId, logs))).event,
    explain: (id: string) => wait(queries.explain(id)),
    investigate: (id: string) => wait(runCommand('investigate', { id }, card, parts)),
    /** Returns what the investigation of a new alert with these labels would be told. */
    recall: (labels: Labels) => wait(recallEndings(alertEvent([labels]), 4_000, { ...logs, alerts: {} } as never)),
  };
}
