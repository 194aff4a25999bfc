import * as z from 'zod';
import { KindSchema, MeshEventSchema } from '../events/event.ts';
import { asRfc3339 } from '../events/loose-time.ts';
import { EventIdSchema, PeerIdSchema } from '../ids.ts';
import { StrategySchema } from '../work/dispatch.ts';
import { FindingSchema, UsageSchema } from '../work/result.ts';
import { GeneralViewSchema } from './operator.ts';

/**
 * Schemas of the HTTP routes without a version prefix. Their field names, and times as RFC 3339 strings, are part of
 * the released API.
 */

/** Many serialisers write null for a missing value. */
function nullAsMissing<T extends z.ZodType>(schema: T, convert: (value: unknown) => unknown = (value) => value) {
  return z.preprocess((value) => (value === null ? undefined : convert(value)), schema);
}

/** Shell scripts quote their numbers. */
function asNumber(value: unknown): unknown {
  return typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
}

const TimestampSchema = nullAsMissing(z.iso.datetime({ offset: true }).optional(), asRfc3339).optional();

/** An event that a script sends to `POST /distribute` or `POST /events`. */
export const SourceEventSchema = z.looseObject({
  type: KindSchema.refine((kind) => kind !== 'question', 'use POST /v1/ask for questions'),
  timestamp: TimestampSchema,
  /** `owner/name`. */
  repository: z.string().min(1),
  user: nullAsMissing(z.string().default('unknown')).default('unknown'),
  metadata: nullAsMissing(
    z
      .looseObject({
        pr_number: nullAsMissing(z.int().nonnegative().optional(), asNumber).optional(),
        title: nullAsMissing(z.string().optional()).optional(),
        description: nullAsMissing(z.string().optional()).optional(),
      })
      .default({}),
  ).default({}),
});
export type SourceEvent = z.infer<typeof SourceEventSchema>;

/** An event that an aggregator has normalised, which keeps its id, or one from a script. */
const SubmittedEventSchema = z.union([MeshEventSchema, SourceEventSchema]);
export type SubmittedEvent = z.infer<typeof SubmittedEventSchema>;

export const DISTRIBUTE_LIMITS = { names: 100, nameChars: 100 } as const;
const NamesSchema = z.array(z.string().max(DISTRIBUTE_LIMITS.nameChars)).max(DISTRIBUTE_LIMITS.names);

/** `POST /distribute`. The routes supply whatever the request omits. */
export const DistributeRequestSchema = z.object({
  event: SubmittedEventSchema,
  target_clusters: NamesSchema.optional(),
  llm_generals: NamesSchema.optional(),
  distribution_strategy: StrategySchema.optional(),
});
export type DistributeRequest = z.infer<typeof DistributeRequestSchema>;

const AssignmentSchema = z.object({
  /** `<name>-<cluster>`, or only the name while no cluster has the general. */
  general: z.string(),
  cluster: z.string(),
  status: z.enum(['dispatched', 'failed']),
  /** Progress of the task, or why no node has it yet. */
  response: z.string(),
});

export const DistributeResultSchema = z.object({
  /** `dist-<ms>`, the time of the decision. */
  distribution_id: z.string(),
  event_id: EventIdSchema,
  timestamp: z.string(),
  strategy: z.string(),
  assignments: z.array(AssignmentSchema),
});
export type DistributeResult = z.infer<typeof DistributeResultSchema>;

/** An entry in the history of decisions. */
export const DistributionLineSchema = z.object({
  distribution_id: z.string(),
  event_id: EventIdSchema,
  timestamp: z.string(),
  kind: z.string(),
  subject: z.string(),
  rule: z.string(),
  strategy: z.string(),
  priority: z.string(),
  revision: z.int(),
  /** Slots: `<general>`, or `<general>@<cluster>` for a broadcast. */
  generals: z.array(z.string()),
  /** Routed generals that no node offers yet. */
  waiting: z.array(z.string()),
  /** Name of the node that decided. */
  decided_by: z.string(),
});
export type DistributionLine = z.infer<typeof DistributionLineSchema>;

/** `GET /distributions`: newest first. */
export const DistributionsSchema = z.object({ total: z.int(), recent: z.array(DistributionLineSchema) });
export type Distributions = z.infer<typeof DistributionsSchema>;

/** `GET /status` of an orchestrator. */
export const MindosStatusSchema = z.object({
  total_generals: z.int(),
  generals_by_cluster: z.record(z.string(), z.array(GeneralViewSchema)),
  generals_by_status: z.object({ active: z.int(), inactive: z.int(), busy: z.int() }),
  recent_distributions: z.array(DistributionLineSchema),
  total_distributions: z.int(),
});
export type MindosStatus = z.infer<typeof MindosStatusSchema>;

export const GeneralStatusSchema = z.enum(['active', 'inactive', 'busy']);
export type GeneralStatus = z.infer<typeof GeneralStatusSchema>;

/** `POST /process`: a general processes an event immediately, outside the log. */
export const ProcessRequestSchema = z.object({
  event_type: z.string().min(1),
  timestamp: TimestampSchema,
  data: z.record(z.string(), z.unknown()).default({}),
  /** Optional if the node offers only one general. */
  general_info: z
    .object({
      name: z.string().min(1),
      cluster: z.string().optional(),
      specialization: z.array(z.string()).optional(),
    })
    .optional(),
});
export type ProcessRequest = z.infer<typeof ProcessRequestSchema>;

export const ProcessReplySchema = z.object({
  general: z.string(),
  cluster: z.string(),
  event_type: z.string(),
  status: z.literal('processed'),
  timestamp: z.string(),
  processing_started: z.string(),
  /** The actual end, because the reply is sent when the work is done. */
  estimated_completion: z.string(),
  analysis: z.string(),
  recommendations: z.array(z.string()),
  findings: z.array(FindingSchema),
  confidence: z.number(),
  engine: z.enum(['model', 'offline-rules']),
  model: z.string().optional(),
  /** Why the rules answered instead of a model. */
  degraded: z.string().optional(),
  usage: UsageSchema,
  duration_ms: z.number(),
});
export type ProcessReply = z.infer<typeof ProcessReplySchema>;

export const A2A_PATH = '/a2a';

const strings = z.array(z.string());

/** Describes a node to other agents, as an A2A agent card. Only a node that takes messages has the optional fields. */
export const AgentCardSchema = z.object({
  name: z.string(),
  description: z.string(),
  version: z.string(),
  url: z.string(),
  provider: z.object({ organization: z.string(), url: z.string().optional() }),
  capabilities: z.object({ streaming: z.boolean(), pushNotifications: z.boolean() }),
  defaultInputModes: z.array(z.string()),
  defaultOutputModes: z.array(z.string()),
  securitySchemes: z.record(z.string(), z.object({ type: z.literal('http'), scheme: z.literal('bearer') })),
  skills: z.array(
    z.object({
      id: z.string(),
      name: z.string(),
      description: z.string(),
      tags: strings,
      inputModes: strings.optional(),
      outputModes: strings.optional(),
    }),
  ),
  supportedInterfaces: z
    .array(z.object({ url: z.string(), protocolBinding: z.string(), protocolVersion: z.string() }))
    .optional(),
  securityRequirements: z.array(z.object({ schemes: z.record(z.string(), z.object({ list: strings })) })).optional(),
  /** For clients of A2A 0.3, which send their messages to `url`. */
  protocolVersion: z.string().optional(),
  security: z.array(z.record(z.string(), strings)).optional(),
  /** Peer id of the node. */
  peer: PeerIdSchema,
});
export type AgentCard = z.infer<typeof AgentCardSchema>;
