import * as z from 'zod';

/**
 * The fields that are kept of the objects from which the state of a job is derived:
 * https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/
 */

const condition = z.object({
  type: z.string(),
  status: z.string(),
  reason: z.string().default(''),
  message: z.string().default(''),
});
export type KubeCondition = z.infer<typeof condition>;

const metadata = z.object({
  name: z.string(),
  resourceVersion: z.string(),
  uid: z.string(),
  labels: z.record(z.string(), z.string()).default({}),
  creationTimestamp: z.string(),
  deletionTimestamp: z.string().optional(),
});

export const KubeJobSchema = z.object({
  metadata,
  spec: z.object({ suspend: z.boolean().default(false) }),
  status: z.object({ conditions: z.array(condition).default([]) }).prefault({}),
});
export type KubeJob = z.infer<typeof KubeJobSchema>;

const containerStatus = z.object({
  name: z.string().optional(),
  image: z.string().optional(),
  state: z
    .object({
      waiting: z.object({ reason: z.string().default(''), message: z.string().default('') }).optional(),
      running: z.object({}).optional(),
      terminated: z
        .object({ exitCode: z.int(), reason: z.string().default(''), message: z.string().optional() })
        .optional(),
    })
    .default({}),
});
export type KubeContainerStatus = z.infer<typeof containerStatus>;

export const KubePodSchema = z.object({
  metadata,
  spec: z.object({
    nodeName: z.string().optional(),
    volumes: z.array(z.object({ persistentVolumeClaim: z.object({ claimName: z.string() }).optional() })).default([]),
  }),
  status: z
    .object({
      phase: z.string().default('Pending'),
      reason: z.string().default(''),
      message: z.string().default(''),
      conditions: z.array(condition).default([]),
      containerStatuses: z.array(containerStatus).default([]),
      initContainerStatuses: z.array(containerStatus).default([]),
    })
    .prefault({}),
});
export type KubePod = z.infer<typeof KubePodSchema>;

/** An event of the Job controller about a Pod that it could not create. */
export const KubeEventSchema = z.object({
  metadata: z.object({ name: z.string(), resourceVersion: z.string() }),
  involvedObject: z.object({ uid: z.string().default('') }),
  message: z.string().default(''),
});
export type KubeEvent = z.infer<typeof KubeEventSchema>;
