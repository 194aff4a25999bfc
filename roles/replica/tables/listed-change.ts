import type { MeshEvent } from '#protocols/events/event.ts';
import type { Row } from './rows.ts';

export type ListedChange = NonNullable<Row<'event_lists'>['change']>;

/** @param event a merge or a deployment */
export function toListedChange(event: MeshEvent): ListedChange | undefined {
  const { org, repository, data } = event;
  const at = Date.parse(event.time);
  if (!isOriginal(event) || Number.isNaN(at)) return undefined;
  const kind = data.deployment ? { state: data.deployment.state } : isRevert(event) && { isRevert: true as const };
  return { org, repository, identity: identifyChange(event), at, ...kind };
}

/** Whether the event is neither a replay nor from a partner. */
export function isOriginal({ causationid, data }: MeshEvent): boolean {
  const hasFacts = (data.deployment ?? data.pullRequest ?? data.alert) !== undefined;
  return hasFacts && causationid === undefined && data.lentTo === undefined;
}

/** The same for all events of a deployment, a pull request or a group of alerts. */
export function identifyChange({ repository, subject, data: { deployment } }: MeshEvent): string {
  return deployment === undefined ? subject : JSON.stringify([repository, deployment.environment, deployment.sha]);
}

/** Anybody can name a branch of a fork. */
export function isRevert({ repository, data: { pullRequest } }: MeshEvent): boolean {
  const { ref = '', repository: source = repository } = pullRequest?.head ?? {};
  return ref.startsWith('revert/') && source === repository;
}
