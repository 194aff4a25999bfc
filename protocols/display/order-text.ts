import type { SessionAction } from '../work/session-action.ts';

const EFFECTS: Readonly<Record<SessionAction['order'], string>> = {
  pause: 'will pause after its current step',
  resume: 'resumed',
  cancel: 'cancelled permanently',
  steer: 'will read the message in its next turn',
};

/** Says what an accepted order does to a session. @param hasRun a coding agent works for the session */
export function describeOrderEffect(order: SessionAction['order'], hasRun: boolean): string {
  return order === 'pause' && hasRun
    ? 'will be suspended now, which aborts the current step of its agent'
    : EFFECTS[order];
}
