import { hasTrait } from '../../../protocols/generals.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { isFiringAlert } from '../../../roles/policy/alerts.ts';
import type { EventHistory, Task } from '../../../roles/replica/tables/event-history.ts';

export function isInvestigation({ general }: Pick<Task, 'general'>): boolean {
  return hasTrait(general, 'investigates-alerts');
}

/** Returns the tasks that only rank an alert which another general investigates. They get no message of their own. */
export function listRankings({ event, tasks }: EventHistory): readonly Task[] {
  const isInvestigated = tasks.some((task) => isInvestigation(task) && task.state !== 'dead');
  if (event === undefined || !isFiringAlert(event) || !isInvestigated) return [];
  return tasks.filter((task) => hasTrait(task.general, 'answers-alerts') && !isInvestigation(task));
}

/** Prefers the ranking from a cluster. It needs only the alert's text, so one from elsewhere is as valid. */
export function pickRanking(rankings: readonly Task[], cluster: Result['cluster']): Result | undefined {
  const results = rankings.flatMap((task) => getModelResult(task) ?? []);
  return results.find((result) => result.cluster === cluster) ?? results[0];
}

/** Returns the result of a task if a model wrote its answer. */
function getModelResult({ done }: Task): Result | undefined {
  const result = done?.result;
  const isAnswered =
    result?.engine === 'model' && result.passed === undefined && result.incomplete?.state !== 'not-done';
  return isAnswered ? result : undefined;
}

/** Of the investigations in several clusters, prefers a complete one, then the most confident. */
export function pickDiagnosis({ tasks }: EventHistory): Result | undefined {
  const rank = ({ incomplete, answer }: Result) => (incomplete === undefined ? 2 : 0) + answer.confidence;
  const results = tasks.filter(isInvestigation).flatMap((task) => getModelResult(task) ?? []);
  return results.sort((a, b) => rank(b) - rank(a))[0];
}
