import type { MeshEvent } from '#protocols/events/event.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { lookupEventPull } from '../tables/developed-pulls.ts';
import { getBrief } from './proposals.ts';

/**
 * Whether the tasks of an event come in bulk while nobody waits for them: those of a campaign, of a brief, and of its
 * draft unless a person asks. Such work goes last, and gets only a part of each shared resource.
 */
export function isBackgroundWork(event: MeshEvent, tables: Pick<Tables, 'get'>): boolean {
  const { issue, pullRequest, comment, review } = event.data;
  const isBrief = (subject?: string) => subject !== undefined && getBrief(subject, tables) !== undefined;
  if (event.type === REPOSITORY_TASK_TYPE) return true;
  if (pullRequest === undefined) return issue !== undefined && isBrief(event.subject);
  const isAsked = (comment ?? review) !== undefined && event.hops === 0;
  return pullRequest.draft && !isAsked && isBrief(lookupEventPull(event, tables)?.subject);
}
