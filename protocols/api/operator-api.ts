import { ASK_ENDPOINTS } from './ask.ts';
import { AUDIT_ENDPOINTS } from './audit.ts';
import { AUTOMATIONS_ENDPOINT } from './automations.ts';
import { DEFINITION_ENDPOINTS } from './definitions.ts';
import { DOCTOR_ENDPOINTS } from './doctor.ts';
import type { Calls, Endpoints, PagedName, PageOf } from './endpoint.ts';
import { EXPERIMENT_ENDPOINTS } from './experiments.ts';
import { INCIDENT_ENDPOINTS } from './incidents.ts';
import { LENT_ENDPOINTS } from './lent.ts';
import { NODE_ENDPOINTS } from './operator.ts';
import { OUTCOME_ENDPOINTS } from './outcomes.ts';
import { PARTNER_ENDPOINTS } from './partners.ts';
import { PEOPLE_ENDPOINTS } from './people.ts';
import { REPOSITORY_ENDPOINTS } from './repositories.ts';
import { RESULT_ENDPOINTS } from './results.ts';
import { RUN_ENDPOINTS } from './run.ts';
import { RUN_GENERAL_ENDPOINT } from './run-general.ts';
import { SCHEDULE_ENDPOINTS } from './schedule.ts';
import { TOKEN_ENDPOINTS } from './token.ts';
import { USAGE_ENDPOINTS } from './usage.ts';
import { WORK_ENDPOINTS } from './work.ts';

/** Every JSON endpoint of the operator API. Each is defined next to its schemas. */
export const OPERATOR_API = {
  ...NODE_ENDPOINTS,
  ...DOCTOR_ENDPOINTS,
  ...WORK_ENDPOINTS,
  ...PEOPLE_ENDPOINTS,
  ...REPOSITORY_ENDPOINTS,
  ...RESULT_ENDPOINTS,
  ...RUN_ENDPOINTS,
  ...USAGE_ENDPOINTS,
  ...OUTCOME_ENDPOINTS,
  ...EXPERIMENT_ENDPOINTS,
  ...AUDIT_ENDPOINTS,
  ...TOKEN_ENDPOINTS,
  ...LENT_ENDPOINTS,
  ...PARTNER_ENDPOINTS,
  ...SCHEDULE_ENDPOINTS,
  ...ASK_ENDPOINTS,
  ...INCIDENT_ENDPOINTS,
  ...DEFINITION_ENDPOINTS,
  automations: AUTOMATIONS_ENDPOINT,
  runGeneral: RUN_GENERAL_ENDPOINT,
} as const satisfies Endpoints;

/** The paginated lists. */
export type ListName = PagedName<typeof OPERATOR_API>;
export type ListQuery<Name extends ListName> = Parameters<Calls<typeof OPERATOR_API>[Name]>[0];
export type ListPage<Name extends ListName> = PageOf<(typeof OPERATOR_API)[Name]>;

/** Endpoints that return streams or bytes: their routes and client methods are written by hand. */
export const STREAM_PATHS = {
  /** Server-sent events: one `EventLine` each. */
  eventsTail: '/v1/events/tail',
  /** The full body of one event, as its sender posted it. */
  eventBody: '/v1/events/body',
  /** Server-sent events: one `ConversationLine` each. */
  conversationsTail: '/v1/conversations/tail',
  /** A POST that returns server-sent events: one `TrialMessage` each. */
  trial: '/v1/generals/try',
  /** Text, as the job prints it. */
  runLogs: '/v1/runs/logs',
  runOutput: '/v1/runs/output',
  /** Only on the operator's socket. With `Upgrade`: the bytes of one connection. */
  runEditor: '/v1/runs/editor',
  /** Only on the operator's socket: the stream of `protocols/backup.ts`. */
  backup: '/v1/backup',
} as const;
