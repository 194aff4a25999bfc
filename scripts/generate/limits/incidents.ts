import { INVESTIGATION_DELAYS_MS, MAX_INCIDENT_INVESTIGATIONS } from '../../../agents/investigate/incidents/decide.ts';
import { INCIDENT_AGE_MS, INCIDENT_GAP_MS } from '../../../agents/investigate/incidents/membership.ts';
import { LISTS_MS, MAX_LOGS, MAX_ROLLOUTS, TOTAL_MS } from '../../../agents/runtime/tools/node/kube/leads/find.ts';
import { MAX_CHARS, MAX_LEADS } from '../../../agents/runtime/tools/node/kube/leads/fit.ts';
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
    ['Leads', `${count(MAX_LEADS)}, in ${count(MAX_CHARS, 'characters')}`, 'The least likely are only counted.'],
    [
      'Workloads whose logs, and whose rollouts, are read for the leads',
      `${count(MAX_LOGS)}, ${count(MAX_ROLLOUTS)}`,
      'The others are judged by their status and events.',
    ],
    [
      'Time for the lists of the leads, and in total',
      `${duration(LISTS_MS)}, ${duration(TOTAL_MS)}`,
      'The leads name what was not read.',
    ],
  ],
};
