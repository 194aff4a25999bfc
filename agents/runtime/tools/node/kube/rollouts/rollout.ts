import * as z from 'zod';

/** A rollout that replaced code. `steps`: the commits or versions of its containers, as far as they are known. */
export const RolloutSchema = z.object({
  steps: z.array(z.object({ was: z.string(), is: z.string() })),
  /** No later rollout replaced code. A restart does not count. */
  isNewest: z.boolean(),
  /** Absent if it is unknown. */
  at: z.number().optional(),
});

export type Rollout = z.infer<typeof RolloutSchema>;

/** The fields of a result of `kube_rollouts`, newest first. A survey without a name examines no workload, and has none. */
export const RolloutFieldsSchema = z.object({ rollouts: z.array(RolloutSchema) });
