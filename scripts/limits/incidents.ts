import { MAX_INCIDENT_CHARS } from '../../agents/investigate/incident-summary.ts';
import {
  CRITICAL_DELAY_MS,
  INVESTIGATION_DELAYS_MS,
  MAX_INCIDENT_INVESTIGATIONS,
} from '../../agents/investigate/incidents/decide.ts';
import { ALERT_MEMORY_MS, MAX_REMEMBERED_ALERTS } from '../../agents/investigate/incidents/incidents.ts';
import {
  INCIDENT_AGE_MS,
  INCIDENT_GAP_MS,
  MAX_DISTANCE,
  MAX_SPREAD,
} from '../../agents/investigate/incidents/membership.ts';
import { ANNOUNCEMENT_INTERVAL_MS } from '../../operator/notices/alerts/announcements.ts';
import { LATE_ANSWER_MS } from '../../operator/notices/alerts/investigations.ts';
import { MAX_EDITED_REPLIES } from '../../operator/notices/alerts/thread-messages.ts';
import { MAX_NAMED_ALERTS } from '../../operator/notices/messages/alert-notice.ts';
import { MAX_TRACKED_ALERTS } from '../../roles/policy/alerts.ts';
import { STANDING_ALERT_MS } from '../../roles/replica/tables/events.ts';
import { count, duration, type LimitTopic } from './limit.ts';

export const INCIDENT_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Incidents',
    limits: [
      [
        'Time since the last notification of an incident',
        duration(INCIDENT_GAP_MS),
        'A new alert opens a new incident.',
      ],
      ['Age of an incident', duration(INCIDENT_AGE_MS), 'A new alert opens a new incident. A flapping one stays.'],
      ['Links from the first alert of an incident', count(MAX_DISTANCE), 'The alert opens a new incident.'],
      [
        'Namespaces or nodes of an incident',
        count(MAX_SPREAD),
        'A critical alert that shares only one of them opens a new incident.',
      ],
      [
        'Delay of the second, third and later investigations of an incident within an hour',
        INVESTIGATION_DELAYS_MS.slice(1)
          .map((ms) => duration(ms))
          .join(', '),
        'The investigation starts.',
      ],
      [
        'Investigations of an incident within an hour',
        count(MAX_INCIDENT_INVESTIGATIONS),
        'Further alerts are part of the last one, which waits until no alert can join.',
      ],
      [
        'Delay of a new critical alert that closely follows the investigation of another',
        duration(CRITICAL_DELAY_MS),
        'The investigation starts.',
      ],
      [
        'Time between two announcements in a thread',
        duration(ANNOUNCEMENT_INTERVAL_MS),
        'New alerts wait for the next one, unless they are more severe.',
      ],
      ['Time for an investigation to answer', duration(LATE_ANSWER_MS), 'The chat says `Not investigated yet`.'],
      ['Alerts that an announcement names', count(MAX_NAMED_ALERTS), 'It counts the rest, and the thread lists all.'],
      ['Replies of a thread that are kept current', count(MAX_EDITED_REPLIES), 'Older ones are no longer edited.'],
      [
        'Alerts of a group that are tracked one by one',
        count(MAX_TRACKED_ALERTS),
        'Further new ones are counted. Use more labels in `group_by`.',
      ],
      [
        'Time for which a firing group stays unchanged',
        `\`node.retention\` and ${duration(STANDING_ALERT_MS)}`,
        'Its alerts count as new.',
      ],
      [
        'Summary of an incident for the model',
        count(MAX_INCIDENT_CHARS, 'characters'),
        'Texts and labels are omitted, then alerts, which the chat calls not investigated. A small context window lowers the limit.',
      ],
      [
        'Notifications that an orchestrator remembers',
        `${count(MAX_REMEMBERED_ALERTS)}, for ${duration(ALERT_MEMORY_MS)}`,
        'A flapping alert opens a new incident.',
      ],
    ],
  },
];
