import { toSetHeader } from '#protocols/definitions/signed-set.ts';
import { comparePositions } from '#protocols/ids.ts';
import { byType, type Projection, put } from './projection.ts';

/**
 * Every applied set, whoever wrote it. Whether a set counts depends on the node's configuration, which tables must not
 * depend on, so `AppliedSets` decides that (T12). A set has its own row and can displace no other.
 */
export const DEFINITIONS: Projection = {
  name: 'definitions',
  version: 1,
  tables: ['definition_sets', 'definition_files'],
  // A row may be the last copy of its set. `SetRetention` deletes rows.
  keeps: () => true,
  project: byType({
    card: ({ record: { definitions, at }, position }, rows) => {
      if (definitions === undefined) return [];
      const set = toSetHeader(definitions);
      const known = rows.get('definition_sets', set.id);
      const isNewest = known === undefined || (at - known.at || comparePositions(position, known)) > 0;
      return [
        ...(isNewest ? [put('definition_sets', set.id, { ...position, at, set })] : []),
        ...(rows.get('definition_files', set.id) ? [] : [put('definition_files', set.id, definitions.files)]),
      ];
    },
  }),
};
