/** The rule for the events of a paused repository, and `leftOut` of the tasks that were queued when the pause began. */
export const REPOSITORY_PAUSED = 'repository-paused';
