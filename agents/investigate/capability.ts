import type { Capability } from '../../roles/orchestrator/capability.ts';
import { Incidents } from '../../roles/orchestrator/incidents.ts';
import { DEFAULT_ALERT_RULES } from '../../roles/policy/incidents/decide.ts';
import { ALERT_DECISIONS } from '../../roles/replica/tables/alerts.ts';
import { AlertFollowUps } from './alert-follow-ups.ts';

/** Groups alerts into incidents, and finds their cause. A general starts at `handler.ts`. */
export const INVESTIGATE_CAPABILITY: Capability = {
  name: 'investigate',
  projections: [ALERT_DECISIONS],
  advisers: (parts) => {
    const { alerts = DEFAULT_ALERT_RULES, clusterLabel } = parts.options;
    return [new Incidents({ ...alerts, clusterLabel }, parts)];
  },
  followers: [AlertFollowUps],
};
