import { readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { defineLookup } from '#lib/lookup.ts';
import { findClassProblem, listBackendProblems } from '../../summaries/routing.ts';
import { isPodReady } from '../../summaries/workloads.ts';
import { type Draft, formatSubject, formatWorkloads, type Subject, toSubject } from '../draft.ts';
import { KINDS, readNamespace } from '../inventory.ts';
import { listReferences, type Reference } from '../references.ts';
import type { Scene } from '../scene.ts';
import { selectByService } from '../workloads.ts';

/** An Ingress, or an object of any other kind that refers to Services. */
export interface Route {
  readonly subject: Subject;
  readonly object: JsonObject;
  readonly services: readonly JsonObject[];
}

/** Returns the routes that lead to one of some Services. */
export const lookUpRoutes = defineLookup<Route>((routes) => routes.map(({ services }) => services));

export function listRoutes({ inventory }: Scene): Route[] {
  const toRoute = (kind: string, object: JsonObject, references: readonly Reference[]): Route => ({
    subject: toSubject(kind, object),
    object,
    services: references
      .filter((each) => each.kind === 'Service')
      .map(({ namespace, name }) => inventory.find('services', namespace || readNamespace(object), name))
      .filter((each) => each !== undefined),
  });
  return [
    ...inventory.list('ingresses').map((each) => toRoute('Ingress', each, listReferences(each.spec))),
    ...[...inventory.others.values()]
      .map((each) => toRoute(each.kind, each, each.references))
      .filter(({ services }) => services.length > 0),
  ];
}

/** Follows the references through which requests from outside, or from the API server, reach a Pod. */
export function checkRoutes(scene: Scene): Draft[] {
  return [...checkIngresses(scene), ...checkWebhooks(scene)];
}

function checkIngresses({ inventory }: Scene): Draft[] {
  const classes = inventory.isComplete('ingressclasses', '') ? inventory.list('ingressclasses') : undefined;
  return inventory.list('ingresses').flatMap((ingress): Draft | [] => {
    const subject = toSubject('Ingress', ingress);
    const services = inventory.isComplete('services', subject.namespace)
      ? inventory.list('services', subject.namespace)
      : undefined;
    const backends = listBackendProblems(ingress, services);
    // Some controllers serve a class that has no object, and then the Ingress has an address.
    const isServed = readObjects(ingress, 'status.loadBalancer.ingress').length > 0;
    const unserved = !isServed && classes && findClassProblem(ingress, classes);
    const problems = unserved ? [...backends, unserved] : backends;
    if (problems.length === 0) return [];
    const isStrong = backends.length > 0 || readText(ingress, 'spec.ingressClassName') !== '';
    return {
      subject,
      isStrong,
      layer: isStrong ? 'routing' : 'unused',
      state: `has a problem: ${problems.join(', ')}`,
      evidence: [inventory.summarize('ingresses', ingress).text, ...inventory.formatWarnings([subject])],
    };
  });
}

/** Unless a webhook may be ignored, the API server refuses every write that it would have sent there. */
function checkWebhooks(scene: Scene): Draft[] {
  const { inventory, workloads } = scene;
  return (['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'] as const).flatMap((resource) =>
    inventory.list(resource).flatMap((configuration) =>
      readObjects(configuration, 'webhooks').flatMap((webhook): Draft | [] => {
        const target = toSubject('Service', { metadata: readObject(webhook, 'clientConfig.service') });
        const problem = webhook.failurePolicy !== 'Ignore' && findBackendProblem(target, scene);
        if (!problem) return [];
        const refused = workloads.filter(({ fault, errors }) =>
          [fault?.text, ...errors].some((text) => text?.includes(`webhook "${webhook.name}"`)),
        );
        if (refused.length === 0 && !scene.isInScope(target)) return [];
        const service = inventory.find('services', target.namespace, target.name);
        const isStarting = service && scene.listBehind(service).some(({ fault }) => fault?.isPatient);
        return {
          subject: toSubject(KINDS[resource], configuration),
          isStrong: refused.length > 0 || !isStarting,
          layer: refused.length > 0 ? 'quota' : 'status',
          state: `refuses requests, because ${formatSubject(target)} of its webhook ${webhook.name} ${problem}`,
          evidence: [
            refused.length > 0 && `it stops ${formatWorkloads(refused)}`,
            refused[0]?.trouble && `${formatSubject(refused[0])}: ${refused[0].trouble.text}`,
            ...(service ? scene.listBehind(service) : []).map((each) => `${formatSubject(each)} ${each.state}`),
          ],
          affects: refused,
        };
      }),
    ),
  );
}

function findBackendProblem({ namespace, name }: Subject, { inventory }: Scene): string | false {
  if (name === '' || !inventory.isComplete('services', namespace)) return false;
  const service = inventory.find('services', namespace, name);
  if (service === undefined) return 'does not exist';
  if (!inventory.isComplete('pods', namespace) || Object.keys(readObject(service, 'spec.selector')).length === 0)
    return false;
  return !selectByService(service, inventory.list('pods', namespace)).some(isPodReady) && 'has no ready Pod';
}
