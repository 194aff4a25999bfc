import { MAX_FOCUS } from '#agents/cluster/leads.ts';
import { formatSome } from '#agents/cluster/render.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { buildEventId } from '#protocols/ids.ts';
import { normalizeAlertmanager } from '#roles/aggregator/alerts/normalize.ts';
import { formatKind } from '#roles/ports/node-tools.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Target } from './target.ts';

interface Question extends Target {
  readonly scope: string;
  readonly symptom?: string;
}

const NO_ALERT = 'No monitor fired, so do not mention an alert.';

/** An investigation takes its focus from the labels of alerts, so each name gets one. */
export function createAlert(question: Question, org: string, runtime: Runtime): MeshEvent {
  const { namespace, kind, names } = question;
  const common = { alertname: 'Diagnose', namespace, kind: kind && formatKind(kind) };
  const annotations = { summary: formatQuestion(question) };
  const workloads = names.length > 0 ? names.slice(0, MAX_FOCUS.names) : [undefined];
  const alerts = workloads.map((workload) => ({ status: 'firing', labels: { ...common, workload }, annotations }));
  const commonLabels = alerts.length === 1 ? alerts[0]?.labels : common;
  const payload = { status: 'firing', commonLabels, commonAnnotations: annotations, alerts };
  const id = buildEventId('diagnose', runtime.ulid());
  return normalizeAlertmanager('', id, payload, { org, receivedAt: runtime.wall() }).event;
}

function formatQuestion({ scope, kind, names, symptom }: Question): string {
  const objects = names.map((name) => (kind ? `${formatKind(kind)}/${name}` : name));
  const subject = objects.length > 0 ? `${formatSome(objects)} in ${scope}` : scope;
  return symptom === undefined
    ? `${NO_ALERT} A person asks what is wrong with ${subject}. If nothing is, say so.`
    : `${NO_ALERT} A person reports this symptom of ${subject}, and asks for its cause:\n${symptom}`;
}
