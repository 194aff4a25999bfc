import type { Forge } from '../../../roles/ports/forge/forge.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';
import type { OfficeOptions } from '../month/office.ts';

/** Bugs that the property must notice. */
export const REVIEW_PLANTS = {
  'a skip counts as a review': { journal: forgetSkips },
  'the diff has only its first file': { forge: dropFiles },
  'everybody may approve': { forge: (forge) => ({ ...forge, permission: async () => 'write' }) },
  'the settings are read once': { forge: freezeSettings },
} as const satisfies Record<string, OfficeOptions>;
export type ReviewPlant = keyof typeof REVIEW_PLANTS;
export const REVIEW_PLANT_NAMES = Object.keys(REVIEW_PLANTS) as ReviewPlant[];

function forgetSkips(journal: Journal): Journal {
  return {
    get epoch() {
      return journal.epoch;
    },
    read: (position) => journal.read(position),
    onCommit: (listener) => journal.onCommit(listener),
    append: (record) =>
      journal.append(record.type === 'done' ? { ...record, result: { ...record.result, leftOut: undefined } } : record),
  };
}

function dropFiles(forge: Forge): Forge {
  return {
    ...forge,
    changedFiles: async (ref, signal) => ({
      items: (await forge.changedFiles(ref, signal)).items.slice(0, 1),
      cut: false,
    }),
  };
}

function freezeSettings(forge: Forge): Forge {
  let first: ReturnType<Forge['file']> | undefined;
  return {
    ...forge,
    file: (query, signal) => {
      if (query.path !== '.mindmesh.yaml') return forge.file(query, signal);
      first ??= forge.file(query, signal);
      return first;
    },
  };
}
