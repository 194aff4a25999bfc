import { INVESTIGATION_DELAYS_MS, MAX_INCIDENT_INVESTIGATIONS } from '../../../agents/investigate/incidents/decide.ts';
import { INCIDENT_AGE_MS, INCIDENT_GAP_MS } from '../../../agents/investigate/incidents/membership.ts';
import { MAX_TRACKED_ALERTS } from '../../../roles/policy/alerts.ts';
import { STANDING_ALERT_MS } from '../../../roles/replica/tables/events.ts';
import { count, duration, type Limits } from './limit.ts';

export const INCIDENT_LIMITS: Limits = {
  Incidents: [
    ['Time since the last notification of an incident', duration(INCIDENT_GAP_MS), 'A new alert opens a new incident.'],
    ['Age of an incident', duration(INCIDENT_AGE_MS), 'A new alert opens a new incident.'],
    [
      'Wait for further alerts before the second, third and later investigations',
      INVESTIGATION_DELAYS_MS.slice(1).map(duration).join(', '),
      'The investigation starts.',
    ],
    [
      'Investigations of an incident',
      count(MAX_INCIDENT_INVESTIGATIONS, 'an hour'),
      'Further alerts share the last one.',
    ],
    ['Tracked alerts of a group', count(MAX_TRACKED_ALERTS), 'The rest are only counted. Add labels to `group_by`.'],
    [
      'Reminders of an unchanged group',
      `\`node.retention\` plus ${duration(STANDING_ALERT_MS)}`,
      'Its alerts count as new.',
    ],
  ],
};
