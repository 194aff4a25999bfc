import { LISTS_MS, MAX_LOGS, MAX_ROLLOUTS, TOTAL_MS } from '../../../agents/cluster/leads/find.ts';
import { MAX_CHARS, MAX_LEADS } from '../../../agents/cluster/leads/fit.ts';
import { MAX_CALLED_NAMESPACES } from '../../../agents/cluster/leads/reading/follow.ts';
import { READ_LINES } from '../../../agents/cluster/logs/last-errors.ts';
import { CHANGE_DELAY_MS } from '../../../agents/investigate/endings/changes.ts';
import { RECALL_LIMITS } from '../../../agents/investigate/endings/recall.ts';
import { INVESTIGATION_DELAYS_MS, MAX_INCIDENT_INVESTIGATIONS } from '../../../agents/investigate/incidents/decide.ts';
import { INCIDENT_AGE_MS, INCIDENT_GAP_MS } from '../../../agents/investigate/incidents/membership.ts';
import { INCIDENT_VIEW_LIMITS } from '../../../protocols/api/incidents.ts';
import { ENDING_LIMITS } from '../../../protocols/records/alert-ending.ts';
import { MAX_TRACKED_ALERTS } from '../../../roles/policy/alerts.ts';
import { REMINDER_LIMITS } from '../../../roles/replica/tables/alert-reminders.ts';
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
      'Time without a notification or reminder of a group that fires',
      duration(REMINDER_LIMITS.silenceMs),
      'Views show its alerts as `unreported`. Keep `repeat_interval` at 24 h or less.',
    ],
    [
      'Reminders of an unchanged group',
      `\`node.retention\` plus ${duration(STANDING_ALERT_MS)}`,
      'Its alerts count as new.',
    ],
    [
      'Alerts, and questions and commands, on the page of an incident',
      `${count(INCIDENT_VIEW_LIMITS.alerts)}, ${count(INCIDENT_VIEW_LIMITS.questions)}`,
      'Further alerts are only counted. Older questions are only in the timeline.',
    ],
    [
      'Changes in an ending',
      count(ENDING_LIMITS.changes),
      'The rest are only counted. Reverts are listed before all others.',
    ],
    ['Diagnosis in an ending', count(ENDING_LIMITS.textChars, 'characters'), 'It is truncated.'],
    [
      'Time after the end of an incident in which a merge or deployment must arrive',
      duration(CHANGE_DELAY_MS),
      'The ending omits it.',
    ],
    [
      'Kept endings',
      `${count(ENDING_LIMITS.days, 'days')}, ${count(ENDING_LIMITS.perAlert)} for each alert, ${count(ENDING_LIMITS.total)} in total`,
      'The oldest are deleted.',
    ],
    [
      'Endings in the prompt of an investigation',
      `${count(RECALL_LIMITS.perAlert)} for each alert, in ${count(RECALL_LIMITS.chars, 'characters')}`,
      'The oldest are omitted. A small context window gets fewer.',
    ],
    ['Leads', `${count(MAX_LEADS)}, in ${count(MAX_CHARS, 'characters')}`, 'The least likely are only counted.'],
    [
      'Logs that are read for the leads',
      `${count(MAX_LOGS)}, each in its last ${count(READ_LINES, 'lines')}; \`mindmesh diagnose\` reads as many as its time allows`,
      'The others are counted, and their workloads are judged by their status and events.',
    ],
    [
      'Rollouts, and other namespaces, that are read for the leads',
      `${count(MAX_ROLLOUTS)}, ${count(MAX_CALLED_NAMESPACES)}`,
      'Those of the least likely leads are left out.',
    ],
    [
      'Time for the lists of the leads, and in total',
      `${duration(LISTS_MS)}, ${duration(TOTAL_MS)}`,
      'The leads name what was not read.',
    ],
  ],
};
