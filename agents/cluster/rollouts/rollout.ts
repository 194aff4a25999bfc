import * as z from 'zod';

/** A rollout that replaced code. `steps`: the commits or versions of its containers, as far as they are known. */
export const RolloutSchema = z.object({
  /** `images`: the names of those that have these tags. `repository`: as the workload's metadata names it. */
  steps: z.array(
    z.object({
      was: z.string(),
      is: z.string(),
      images: z.array(z.string()).optional(),
      repository: z.string().optional(),
    }),
  ),
  /** No later rollout replaced code. A restart does not count. */
  isNewest: z.boolean(),
  /** Absent if it is unknown. */
  at: z.number().optional(),
});

export type Rollout = z.infer<typeof RolloutSchema>;

/** What Argo CD or Flux did with the commits of the manifests. */
export const SyncsSchema = z.object({
  /** Newest first. `reverted`: commits whose manifests it replaced with earlier ones. */
  applied: z.array(
    RolloutSchema.omit({ isNewest: true }).extend({
      reverted: z.array(z.string()).optional(),
      /** The directory of the manifests. */
      path: z.string().optional(),
      /** `at` is usually the end of the sync or of its health check. */
      startedAt: z.number().optional(),
    }),
  ),
  /** Commits that the controller names, but is not known to have applied. */
  pending: z.array(z.string()),
});
export type Syncs = z.infer<typeof SyncsSchema>;

/** The fields of a result of `kube_rollouts`, newest first. A survey without a name examines no workload, and has none. */
export const RolloutFieldsSchema = z.object({ rollouts: z.array(RolloutSchema), syncs: SyncsSchema.optional() });
export type RolloutFields = z.infer<typeof RolloutFieldsSchema>;
