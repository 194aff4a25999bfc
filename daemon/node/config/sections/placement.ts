import * as z from 'zod';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';

/** https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set */
const NAME = '[A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?';
const labelKey = z
  .string()
  .regex(new RegExp(`^([A-Za-z0-9][A-Za-z0-9.-]{0,252}/)?${NAME}$`), 'is not a key like pool or example.org/pool');
const labelValue = z
  .string()
  .regex(new RegExp(`^(${NAME})?$`), 'is not a label value: use up to 63 letters, digits, -, _ and .');

const toleration = z
  .strictObject({
    key: labelKey.optional().describe('Key of the taint. Omit it to match every key.').register(RESTRICTIONS),
    operator: z
      .enum(['Equal', 'Exists'])
      .optional()
      .describe('`Exists` matches every value of the taint. Default: `Equal`.'),
    value: labelValue.optional().describe('Value of the taint.'),
    effect: z
      .enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
      .optional()
      .describe('Effect of the taint. Default: every effect.'),
    tolerationSeconds: z
      .int()
      .optional()
      .describe('Seconds for which a Pod stays after a `NoExecute` taint is added. Default: no limit.'),
  })
  // The API server would reject these only when the first Job is created.
  .refine(({ key, operator }) => key !== undefined || operator === 'Exists', 'requires a key, or `operator: Exists`')
  .refine(({ operator, value }) => operator !== 'Exists' || !value, 'cannot have a value with `operator: Exists`')
  .refine(
    ({ effect, tolerationSeconds }) => tolerationSeconds === undefined || effect === 'NoExecute',
    'can have tolerationSeconds only with `effect: NoExecute`',
  );

/** The keys that place the Pods of Jobs in a cluster, written as in a Pod's manifest. */
export const PLACEMENT_KEYS = {
  nodeSelector: z
    .record(labelKey, labelValue)
    .default({})
    .describe('Labels that a Kubernetes node must have to run the Jobs, e.g. `{ pool: agents }`.'),
  tolerations: listOf(toleration)
    .default([])
    .describe('Taints that the Pods of the Jobs tolerate, as in a Pod’s manifest.'),
  annotations: z
    .record(labelKey, z.string())
    .default({})
    .describe('Annotations of the Jobs’ Pods, e.g. `{ karpenter.sh/do-not-disrupt: "true" }`.'),
};
