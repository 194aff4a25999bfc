import { byType, type Projection, put } from './projection.ts';

/** The bodies that are too large for a record, so that a starting aggregator finds those that it has not copied. */
export const BODIES: Projection = {
  name: 'bodies',
  version: 1,
  tables: ['bodies'],
  isRebuiltAfterDowngrade: true,
  project: byType({
    event: ({ record: { event } }, rows) => {
      const { id, dataref } = event;
      // Copies of an event may differ, and arrive in any order.
      return dataref !== undefined && dataref <= (rows.get('bodies', id) ?? dataref)
        ? [put('bodies', id, dataref)]
        : [];
    },
  }),
};
