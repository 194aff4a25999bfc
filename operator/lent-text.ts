import type { Handlers } from '#protocols/api/endpoint.ts';
import type { LENT_ENDPOINTS } from '#protocols/api/lent.ts';
import { MeshError } from '#protocols/errors.ts';
import { getEventTitle } from '#roles/policy/title.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import { findEvent } from './queries.ts';

export interface LentTextParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly texts: Pick<LentTexts, 'open' | 'openAnswer'>;
}

/** Handlers that read what other orgs sent to this one. */
export function createPartnerTextApi({ texts, ...logs }: LentTextParts): Handlers<typeof LENT_ENDPOINTS> {
  return {
    readPartnerText: async (id) => {
      const eventId = await findEvent(id, logs.tables);
      const { event, tasks } = eventId === undefined ? {} : await loadEventHistory(eventId, logs);
      const org = event?.data.lentTo?.org;
      if (event === undefined || org === undefined)
        throw new MeshError(
          'not-found',
          { what: 'task of another org', id },
          { fix: 'Specify an event that a partner org sent. `mindmesh events` lists the events.' },
        );
      const opened = await texts.open(event);
      const { lentTo: _lentTo, asked: _asked, ...data } = opened.data;
      const answers = (tasks ?? []).flatMap(({ slot, done }) => (done === undefined ? [] : [{ slot, ...done }]));
      return {
        eventId: event.id,
        org,
        data,
        title: getEventTitle(opened),
        answers: await Promise.all(
          answers.map(async ({ slot, result }) => ({ slot, answer: await texts.openAnswer(event, result) })),
        ),
      };
    },
  };
}
