export const SUBJECT_STATUSES = ['open', 'draft', 'merged', 'closed', 'firing', 'unreported', 'resolved'] as const;

/** Statuses of the pull requests whose serious findings need attention, with the words that follow their count. */
export const SERIOUS_PLACES = [
  ['open', 'in open pull requests'],
  ['merged', 'merged unfixed'],
  ['draft', 'in drafts'],
] as const;
