import type { Handlers } from '#protocols/api/endpoint.ts';
import type { ConversationLine, PEOPLE_ENDPOINTS } from '#protocols/api/people.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { mapPage } from '../paging.ts';
import type { Queries } from '../queries.ts';
import { Approvals, type ApprovalsParts } from './approvals.ts';
import { decideCampaign } from './campaign-approvals.ts';
import { Conversations } from './conversations.ts';
import { forgetLesson, listLessons } from './lessons.ts';
import { SessionService } from './sessions.ts';

export interface PeopleParts extends Pick<ApprovalsParts, 'org' | 'addresses' | 'isWanted'> {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly queries: Queries;
}

export interface PeopleApi extends Handlers<typeof PEOPLE_ENDPOINTS> {
  /** Calls back with each conversation that starts or changes its state; the returned function unsubscribes. */
  onConversation(listener: (line: ConversationLine) => void): () => void;
}

/** Handlers with which people watch, approve and stop agents. */
export function createPeopleApi({ queries, org, addresses, isWanted, ...logs }: PeopleParts): PeopleApi {
  const { findOfflineHolder } = queries;
  const sessions = new SessionService({ ...logs, findOfflineHolder, findEvent: (id) => queries.findEvent(id) });
  const approvals = new Approvals({ ...logs, org, addresses, isWanted });
  const conversations = new Conversations(logs);
  return {
    sessions: async (filter) => mapPage(await sessions.list(filter), queries.withNodeName),
    session: async (query) => queries.withNodeName(await sessions.show(query)),
    orderSession: (request) => sessions.order(request),
    approvals: (filter) => approvals.list(filter),
    approve: async (request) => (await decideCampaign(request, approvals, logs)) ?? approvals.decide(request),
    conversations: (filter) => conversations.list(filter),
    lessons: (filter) => listLessons(filter, logs),
    forgetLesson: (request) => forgetLesson(request, logs),
    onConversation: (listener) => conversations.onChange(listener),
  };
}
