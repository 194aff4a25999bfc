/** The states that the records of a task can show. */
export const TASK_STATES = ['offered', 'accepted', 'running', 'failed', 'done', 'superseded', 'dead'] as const;

/** A task list also has generals that no node offers (`waiting`), paused tasks, and reviews without an open task. */
export const TASK_LINE_STATES = ['waiting', 'paused', ...TASK_STATES, 'pending', 'given-up'] as const;
