// Types of the events that nodes create themselves. No webhook can set them.

/** A route was fired by its cron expression. */
export const SCHEDULE_TYPE = 'dev.mindmesh.cron';
/** An operator asks a question. */
export const OPERATOR_QUESTION_TYPE = 'dev.mindmesh.question.operator';
/** A general asks another, in a task that may use the tools of its node. */
export const INTERNAL_QUESTION_TYPE = 'dev.mindmesh.question.internal';
/** A general asks another, in any other task. */
export const GENERAL_QUESTION_TYPE = 'dev.mindmesh.question.general';

/** Whether Alertmanager or Grafana sent an event. Their routes are served only with a secret. */
export function isMonitoringAlert({ type }: { readonly type: string }): boolean {
  return type.startsWith('io.prometheus.alertmanager.') || type.startsWith('com.grafana.alerting.');
}
