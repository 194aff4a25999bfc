import type { ChangedFile, Forge } from '../../../roles/ports/forge/forge.ts';
import type { OfficeOptions } from '../month/office.ts';
import { rewriteResults } from '../month/rewrite-results.ts';

/** Bugs that the property must notice. */
export const REVIEW_PLANTS = {
  'a skip counts as a review': { journal: rewriteResults((result) => ({ ...result, leftOut: undefined })) },
  'the diff has only its first file': { forge: dropFiles },
  'everybody may approve': { forge: (forge) => ({ ...forge, permission: async () => 'write' }) },
  'the check does not wait for a specialist': {
    journal: rewriteResults((result) => ({
      ...result,
      review: result.review && { ...result.review, awaits: undefined },
    })),
  },
  'the diff has no modes': { forge: rewriteFiles((file) => ({ ...file, mode: undefined })) },
  'the diff has no positions': {
    forge: rewriteFiles((file) => ({
      ...file,
      blobId: 'same',
      patch: file.patch?.replace(/^@@.*@@/, '@@ -10,6 +10,7 @@'),
    })),
  },
  'nobody else has ever pushed': { forge: (forge) => ({ ...forge, pushers: async () => ({ items: [], cut: false }) }) },
  'a merge looks like a closing': {
    forge: (forge) => ({
      ...forge,
      pullRequest: async (...args) => ({ ...(await forge.pullRequest(...args)), merged: false }),
    }),
  },
  'the settings are read once': { forge: freezeSettings },
} as const satisfies Record<string, OfficeOptions>;
export type ReviewPlant = keyof typeof REVIEW_PLANTS;
export const REVIEW_PLANT_NAMES = Object.keys(REVIEW_PLANTS) as ReviewPlant[];

function rewriteFiles(rewrite: (file: ChangedFile) => ChangedFile) {
  return (forge: Forge): Forge => ({
    ...forge,
    changedFiles: async (...args) => ({ items: (await forge.changedFiles(...args)).items.map(rewrite), cut: false }),
  });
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
