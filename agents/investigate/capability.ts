import type { Capability } from '#roles/orchestrator/capability.ts';
import { AlertFollowUps } from './alert-follow-ups.ts';
import { EndingRecorder } from './endings/recorder.ts';
import { ALERT_ENDINGS } from './endings/table.ts';
import { DEFAULT_ALERT_RULES } from './incidents/decide.ts';
import { Incidents } from './incidents/incidents.ts';
import { ALERT_DECISIONS } from './incidents/table.ts';

/** Groups alerts into incidents, and finds their cause. A general starts at `handler.ts`. */
export const INVESTIGATE_CAPABILITY: Capability = {
  name: 'investigate',
  projections: [ALERT_DECISIONS, ALERT_ENDINGS],
  advisers: (parts) => {
    const { alerts = DEFAULT_ALERT_RULES, clusterLabel } = parts.options;
    return [new Incidents({ ...alerts, clusterLabel }, parts)];
  },
  followers: [AlertFollowUps, EndingRecorder],
};
