import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { defineLookup } from '#lib/lookup.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { defineSelectorLookup } from '../lookups.ts';
import { listConfigMaps } from '../rollouts/config-maps.ts';
import { selectObjects } from '../selectors.ts';
import { formatFields, readName } from '../summaries/summary.ts';
import { DNS_NAMESPACE, isRefusedByApi, needsDns } from './causes.ts';
import { lookUpRoutes, type Route } from './checks/routes.ts';
import { formatSubject, type Subject, toSubject } from './draft.ts';
import { KINDS, type Resource, readNamespace } from './inventory.ts';
import { listApplying } from './network-policies.ts';
import { readWrites, type UnknownKindObject } from './reading/reduce.ts';
import { listReferences, refersTo } from './references.ts';
import type { ExaminedWorkload, Scene } from './scene.ts';
import { formatLabels } from './workloads.ts';

/** An object that a workload uses, calls or is reached through. */
export interface Use {
  readonly subject: Subject;
  readonly object: JsonObject;
  /** Set if it is one. */
  readonly workload?: ExaminedWorkload;
  /** How many workloads lie between it and its user. */
  readonly distance?: number;
  /** `Deployment shop/web uses it` */
  readonly how: string;
  readonly summarize?: () => string;
  /** Its labels or annotations decide how requests are treated. */
  readonly hasActiveMetadata?: boolean;
  /** Its creation takes nothing away. */
  readonly isHarmlessWhenNew?: boolean;
  /** No later write to it matters. */
  readonly isOnlyWhenNew?: boolean;
  /** It only calls the workload, so its change is a less likely cause than one of what the workload needs. */
  readonly isCaller?: boolean;
}

/** The summary of a Service leaves these out, because they are rarely set. */
const SERVICE_MODES = ['sessionAffinity', 'internalTrafficPolicy', 'externalTrafficPolicy'];

const lookUpScalers = defineLookup<JsonObject>((all) =>
  all.map(({ spec }) => listReferences(spec).map(({ name }) => name)),
);
const lookUpReferring = defineLookup<UnknownKindObject>((all) =>
  all.map(({ references }) => references.map(({ name }) => name)),
);
const lookUpSelecting = defineSelectorLookup(({ selects }: UnknownKindObject) => selects);

/** Finds the objects whose change can affect a workload. */
export class Uses {
  readonly #scene: Scene;
  readonly #routes: readonly Route[];
  /** Those that can apply to a workload, by namespace. */
  readonly #others: ReadonlyMap<string, readonly UnknownKindObject[]>;
  readonly #direct = new Map<ExaminedWorkload, Use[]>();
  readonly #lastWrites = new Map<JsonObject, number>();

  constructor(scene: Scene, routes: readonly Route[]) {
    this.#scene = scene;
    this.#routes = routes;
    // What a controller owns is written by that controller, whenever Pods come and go.
    const others = [...scene.inventory.others.values()].filter(
      (each) => readObjects(each, 'metadata.ownerReferences').length === 0,
    );
    this.#others = Map.groupBy(others, readNamespace);
  }

  /**
   * Includes what the workloads behind its calls use, and what its errors point to.
   * @param from the calls may lead to the whole namespace, so objects behind them count only if written since then
   */
  listAll(workload: ExaminedWorkload, from: number): Use[] {
    const { inventory } = this.#scene;
    const name = formatSubject(workload);
    const called = this.#scene.addDependencies([workload]).slice(1);
    const dns = needsDns(workload)
      ? inventory.list('configmaps', DNS_NAMESPACE).filter((each) => /dns/.test(readName(each)))
      : [];
    const access = isRefusedByApi(workload) ? (['roles', 'rolebindings'] as const) : [];
    const uses = [
      ...this.listDirect(workload),
      ...workload.calls.map(({ service }) => this.#toUse('services', service, `${name} calls it`)),
      ...called.flatMap((each, at) =>
        this.listDirect(each)
          .filter((use) => use.subject === each || this.#readLastWrite(use.object) >= from)
          .map((use) => ({
            ...use,
            distance: at + 1,
            how: use.subject === each ? `${name} depends on it` : `${use.how}, and ${name} depends on that`,
          })),
      ),
      ...this.#listCallers(workload),
      ...this.#listAdmitting(workload),
      ...dns.map((each) =>
        this.#toUse('configmaps', each, `it configures the cluster's DNS, in which lookups of ${name} fail`),
      ),
      ...access.flatMap((resource) =>
        inventory
          .list(resource, workload.namespace)
          .map((each) => this.#toUse(resource, each, `Kubernetes refuses requests of ${name}`)),
      ),
    ];
    return [...Map.groupBy(uses, ({ object }) => object).values()].flatMap((same) => same.slice(0, 1));
  }

  #readLastWrite(object: JsonObject): number {
    return this.#lastWrites.getOrInsertComputed(object, () =>
      Math.max(...readWrites(object).map(({ time }) => Date.parse(time) || 0)),
    );
  }

  /** Another caller can use up what a workload offers, or what that workload needs of a third. */
  #listCallers(workload: ExaminedWorkload): Use[] {
    const name = formatSubject(workload);
    const targets = [
      ...workload.services.map((service) => ({ service, how: `it calls ${name}` })),
      ...workload.calls.map(({ service }) => ({
        service,
        how: `it calls the Service ${readName(service)}, as ${name} does`,
      })),
    ];
    return targets.flatMap(({ service, how }) =>
      this.#scene.listCallers(service).flatMap((caller): Use | [] => {
        const { object } = caller;
        return object && caller !== workload
          ? { subject: caller, workload: caller, object, how, distance: 1, isCaller: true }
          : [];
      }),
    );
  }

  /** Some objects affect only the Pods that are created after their change, so the old ones go on working. */
  #listAdmitting({ fault, failing, namespace, template, errors }: ExaminedWorkload): Use[] {
    const { inventory } = this.#scene;
    const own = fault?.stage === 'create' ? inventory.find('namespaces', '', namespace) : undefined;
    const isAboutPort =
      fault?.isSymptom === true && errors.some((line) => /(?<![a-z])port(?![a-z])|tcp:\/\//i.test(line));
    const hasLinks = isAboutPort && readText(template, 'spec.enableServiceLinks') !== 'false';
    const isLinked = (service: JsonObject) =>
      readText(service, 'metadata.creationTimestamp') <= readText(failing[0], 'metadata.creationTimestamp');
    return [
      ...(own
        ? [{ ...this.#toUse('namespaces', own, `it has the labels ${formatLabels(own)}`), hasActiveMetadata: true }]
        : []),
      ...(hasLinks ? inventory.list('services', namespace).filter(isLinked) : []).map((service) => {
        const prefix = readName(service).toUpperCase().replaceAll('-', '_');
        const how = `Kubernetes gives each new Pod of the namespace variables for it, such as ${prefix}_PORT=tcp://… (enableServiceLinks)`;
        return { ...this.#toUse('services', service, how), isOnlyWhenNew: true };
      }),
    ];
  }

  listDirect(workload: ExaminedWorkload): Use[] {
    return this.#direct.getOrInsertComputed(workload, () => this.#findDirect(workload));
  }

  #findDirect(workload: ExaminedWorkload): Use[] {
    const { inventory } = this.#scene;
    const { namespace, object, template, services } = workload;
    const name = formatSubject(workload);
    const isTarget = (each: JsonObject) =>
      listReferences(each.spec).some((reference) => refersTo(reference, namespace, workload));
    const applies = ({ selects, references }: UnknownKindObject) =>
      (selects !== undefined && selectObjects([template], { matchLabels: selects }).length > 0) ||
      references.some((reference) => reference.kind !== '' && refersTo(reference, namespace, workload));
    const routes = lookUpRoutes(this.#routes, services);
    const others = this.#others.get(namespace) ?? [];
    const related = new Set([...lookUpSelecting(others, template), ...lookUpReferring(others, [workload.name])]);
    return [
      ...(object ? [{ subject: workload, workload, object, how: '', isHarmlessWhenNew: true }] : []),
      ...listConfigMaps(template)
        .map((each) => inventory.find('configmaps', namespace, each))
        .filter((each) => each !== undefined)
        .map((each) => this.#toUse('configmaps', each, `${name} uses it`)),
      ...services.map((each) => this.#toUse('services', each, `it leads to ${name}`)),
      ...routes.map(({ subject, object }) => ({
        ...(subject.kind === KINDS.ingresses ? this.#toUse('ingresses', object, '') : { subject, object }),
        how: `it leads to ${name}`,
      })),
      ...listApplying(template, inventory, namespace).map((each) =>
        this.#toUse('networkpolicies', each, `it applies to ${name}`),
      ),
      ...lookUpScalers(inventory.list('horizontalpodautoscalers', namespace), [workload.name])
        .filter(isTarget)
        .map((each) => this.#toUse('horizontalpodautoscalers', each, `it scales ${name}`)),
      ...others
        .filter((each) => related.has(each) && applies(each))
        .map((each) => ({ subject: toSubject(each.kind, each), object: each, how: `it applies to ${name}` })),
    ];
  }

  #toUse(resource: Resource, object: JsonObject, how: string): Use {
    return {
      subject: toSubject(KINDS[resource], object),
      object,
      how,
      summarize:
        resource === 'configmaps'
          ? undefined
          : () =>
              joinParts([
                this.#scene.inventory.summarize(resource, object).text,
                formatFields(object, 'spec', ...SERVICE_MODES),
              ]),
      hasActiveMetadata: resource === 'ingresses' || readText(object, 'spec.type') === 'LoadBalancer',
      isHarmlessWhenNew: resource === 'configmaps',
    };
  }
}
