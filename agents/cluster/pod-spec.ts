import { readObject, readObjects } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';

/** Returns the specification of a Pod, or that of the Pods of a workload. */
export function findPodSpec(object: JsonObject): JsonObject | undefined {
  return ['spec', 'spec.template.spec', 'spec.jobTemplate.spec.template.spec']
    .map((path) => readObject(object, path))
    .find((spec) => readObjects(spec, 'containers').length > 0);
}
