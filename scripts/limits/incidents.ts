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
import { MAX_CRITICAL_BROADCASTS } from '../../operator/notices/due/incident-turns.ts';
import { count, duration, type LimitTopic } from './limit.ts';

export const INCIDENT_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Incidents',
    limits: [
      [
        'Time since the last notification of an incident',
        duration(INCIDENT_GAP_MS),
        'A new group opens a new incident.',
      ],
      ['Age of an incident', duration(INCIDENT_AGE_MS), 'A new group opens a new incident. Its own groups stay.'],
      ['Links from the first group of an incident', count(MAX_DISTANCE), 'The group opens a new incident.'],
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
        'The investigation starts. A group on its own waits only from the fourth time.',
      ],
      [
        'Investigations of an incident within an hour',
        count(MAX_INCIDENT_INVESTIGATIONS),
        'Further groups are part of the last one, which waits until no group can join.',
      ],
      [
        'Delay of a new critical alert that closely follows the investigation of another',
        duration(CRITICAL_DELAY_MS),
        'The investigation starts.',
      ],
      [
        'Further or returning critical alerts that an incident shows in the channel',
        `${count(MAX_CRITICAL_BROADCASTS)} per hour`,
        'The alert appears only in the thread.',
      ],
      [
        'Summary of an incident for the model',
        count(MAX_INCIDENT_CHARS, 'characters'),
        'The longest lists of label values are truncated first.',
      ],
      [
        'Notifications that an orchestrator remembers',
        `${count(MAX_REMEMBERED_ALERTS)}, for ${duration(ALERT_MEMORY_MS)}`,
        'The next notification of a forgotten group counts as its first.',
      ],
    ],
  },
];
