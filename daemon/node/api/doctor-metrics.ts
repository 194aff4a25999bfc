import * as z from 'zod';
import { CheckFailure } from '#operator/doctor.ts';
import { hasCode } from '#protocols/errors.ts';
import type { KubeClient } from '../../adapters/kube/client.ts';
import { hasKubeStatus } from '../../adapters/kube/cluster-errors.ts';

const AutoscalerSchema = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({ metrics: z.array(z.object({ type: z.string() })).default([]) }),
});

const MINDMESH_SELECTOR = { labelSelector: 'app.kubernetes.io/part-of=mindmesh' };
const NOT_SERVED = 'metrics.k8s.io is not served';

/** Checks whether the autoscalers of mindmesh in the client's namespace get their metrics. */
export async function checkMetrics(client: KubeClient): Promise<string> {
  if (await isServed(client)) return 'metrics.k8s.io is served';
  const autoscalers = await client
    .list({ resource: 'horizontalpodautoscalers', query: MINDMESH_SELECTOR }, AutoscalerSchema)
    .catch((error: unknown) => {
      if (!hasCode(error, 'cluster-refused')) throw error;
      throw new CheckFailure(
        `${NOT_SERVED}, and it is unknown whether autoscalers need it: ${error.facts.problem}`,
        error.fix,
      );
    });
  const names = autoscalers
    .filter(({ spec }) => spec.metrics.some(({ type }) => type === 'Resource' || type === 'ContainerResource'))
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) return `${NOT_SERVED}, and no autoscaler of mindmesh in ${client.namespace} needs it`;
  throw new CheckFailure(
    `${NOT_SERVED}, so ${names.join(', ')} cannot scale`,
    'Install or repair metrics-server. Talos does not include it.',
  );
}

async function isServed(client: KubeClient): Promise<boolean> {
  try {
    await client.read({ resource: 'metrics.k8s.io/v1beta1' });
    return true;
  } catch (error) {
    // An API that is registered but whose server is down returns 503.
    if (hasKubeStatus(error, 404) || hasCode(error, 'cluster-unavailable')) return false;
    throw error;
  }
}
