import * as z from 'zod';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { DefinitionFilesSchema } from '../definitions/signed-set.ts';
import { PeerIdSchema } from '../ids.ts';
import { ROLES } from '../names.ts';
import type { Endpoints } from './endpoint.ts';

/** The generals and routes that `mindmesh apply` gives to the whole org (T12). */

export const IssueSchema = z.object({ problem: z.string(), fix: z.string() });
export type Issue = z.infer<typeof IssueSchema>;

const NodeRolloutSchema = z.object({
  peer: PeerIdSchema,
  name: z.string(),
  cluster: z.string(),
  roles: z.array(z.enum(ROLES)),
  /**
   * pending: the node accepts the set, and has not reported it yet · refusing: it has opted in, but does not trust
   * the writer, cannot parse the set, or runs one that outranks it
   */
  state: z.enum(['running', 'pending', 'down', 'not-opted-in', 'refusing']),
  /** Why the node does not run the set, or a part of it. */
  issues: z.array(IssueSchema),
});
export type NodeRollout = z.infer<typeof NodeRolloutSchema>;

const DefinitionsViewSchema = z.object({
  /** Absent if this node accepts no set. */
  current: SetStampSchema.optional(),
  /** The sets that this node stores, the current one first. `lost`: it was applied at the same time as another. */
  sets: z.array(SetStampSchema.extend({ state: z.enum(['current', 'replaced', 'lost', 'refused']) })),
  /** Empty without a current set. */
  nodes: z.array(NodeRolloutSchema),
  /** False while a live node that trusts the writer does not run the set, or orchestrators route differently. */
  isComplete: z.boolean(),
});
export type DefinitionsView = z.infer<typeof DefinitionsViewSchema>;

const ExportedSetSchema = z.object({ set: SetStampSchema, files: DefinitionFilesSchema });
export type ExportedSet = z.infer<typeof ExportedSetSchema>;

const PlanRequestSchema = z.strictObject({
  files: DefinitionFilesSchema,
  removeReviews: z.boolean().default(false).describe('Confirms that the set removes or narrows reviews.'),
  replaceAll: z.boolean().default(false).describe('Confirms that the set keeps no file of the current one.'),
});
export type PlanRequest = z.output<typeof PlanRequestSchema>;

const ApplyRequestSchema = PlanRequestSchema.extend({
  replaces: SetStampSchema.shape.id.nullable().describe('Id of the current set, as the plan names it; null if none.'),
  by: z.string().min(1).max(100).optional(),
});
export type ApplyRequest = z.output<typeof ApplyRequestSchema>;

const ChangeSchema = z.object({
  /** `instructions` are added to a built-in general, and a `pause` is named by its repository pattern. */
  kind: z.enum(['general', 'instructions', 'route', 'pause', 'default']),
  name: z.string(),
  change: z.enum(['added', 'changed', 'removed']),
});
export type Change = z.infer<typeof ChangeSchema>;

/** An added file has no `before`, and a removed one no `after`. */
const ChangedFileSchema = z.object({ name: z.string(), before: z.string().optional(), after: z.string().optional() });
export type ChangedFile = z.infer<typeof ChangedFileSchema>;

/** A general with a schedule on repositories, or with `output: pull-request`. */
const AutomationSchema = z.object({
  general: z.string(),
  /** Number of tasks that its schedule starts each time, with the repositories that are connected now. */
  tasks: z.int().nonnegative().optional(),
  /** Of its file, for `approvals.waive`. */
  digest: z.string().optional(),
});
export type Automation = z.infer<typeof AutomationSchema>;

const PlanSchema = z.object({
  current: SetStampSchema.optional(),
  /** Applying makes a new version. With the same files, it does so only to settle a lost or refused set. */
  isNew: z.boolean(),
  changes: z.array(ChangeSchema),
  files: z.array(ChangedFileSchema),
  removedReviews: z.array(z.string()),
  /** The set cannot be applied while there are any. */
  errors: z.array(IssueSchema.extend({ peer: PeerIdSchema.optional() })),
  warnings: z.array(IssueSchema),
  /** Possible problems that the mesh cannot verify. */
  notes: z.array(IssueSchema),
  automations: z.array(AutomationSchema),
  /** What the nodes would do with the set. */
  nodes: z.array(NodeRolloutSchema),
});
export type Plan = z.infer<typeof PlanSchema>;

export const DEFINITION_ENDPOINTS = {
  definitions: {
    method: 'GET',
    path: '/v1/definitions',
    summary: 'Applied sets of definitions, and which nodes run the current one',
    access: 'viewer',
    admitsAppliers: true,
    response: DefinitionsViewSchema,
  },
  /** Not for viewers, because the files are not masked. @throws MeshError `not-found` */
  exportDefinitions: {
    method: 'GET',
    path: '/v1/definitions/files',
    summary: 'Files of an applied set, byte for byte',
    access: 'operator',
    admitsAppliers: true,
    request: z.object({
      set: z.string().min(1).max(64).optional().describe('Version, or id or its prefix. Default: the current set.'),
    }),
    response: ExportedSetSchema,
    reveals: true,
  },
  /** A read-only POST. @throws MeshError `apply-refused`, `definitions-invalid` */
  planDefinitions: {
    method: 'POST',
    path: '/v1/definitions/plan',
    summary: 'Show what applying a set would change, and what prevents it',
    access: 'viewer',
    admitsAppliers: true,
    request: PlanRequestSchema,
    response: PlanSchema,
    answerMs: 60_000,
  },
  /** Resolves once the set is on this node's disk. @throws MeshError like the plan, `apply-conflict`, `apply-blocked` */
  applyDefinitions: {
    method: 'POST',
    path: '/v1/definitions',
    summary: 'Replace the applied set of generals and routes',
    access: 'applier',
    request: ApplyRequestSchema,
    response: z.object({ set: SetStampSchema, isNew: z.boolean() }),
    speaker: 'by',
    answerMs: 60_000,
  },
} as const satisfies Endpoints;
