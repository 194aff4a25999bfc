import { readNumber, readObject, readObjects, readPairs } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { formatSome } from '../render.ts';
import { listPortProblems } from '../summaries/network.ts';
import { readName } from '../summaries/summary.ts';
import { type Draft, formatSubject, toSubject } from './draft.ts';
import { type Examined, listCallers, listErrors, type Scene } from './scene.ts';
import { selectByService } from './workloads.ts';

/** Finds Services that cannot reach a Pod. Most namespaces have an unused one, so a lead needs confirmation. */
export function checkServices(scene: Scene): Draft[] {
  const { inventory, names } = scene;
  return inventory.list('services').flatMap((service): Draft | [] => {
    const subject = toSubject('Service', service);
    const selector = readPairs(service, 'spec.selector');
    if (selector === '' || !inventory.isComplete('pods', subject.namespace)) return [];
    const pods = selectByService(service, inventory.list('pods', subject.namespace));
    const problems = pods.length > 0 ? listPortProblems(readObject(service, 'spec'), pods) : undefined;
    if (problems?.length === 0) return [];

    const neighbours = scene.workloads.filter(({ namespace }) => namespace === subject.namespace);
    const callers = listCallers(service, { ...scene, workloads: neighbours });
    const suffering = callers.filter((each) => each.fault !== undefined || listErrors(each).length > 0);
    const behind = neighbours.filter(({ services }) => services.includes(service));
    const isConfirmed = suffering.length > 0 || names.includes(subject.name) || behind.some(({ isNamed }) => isNamed);
    const draft = { subject, isStrong: isConfirmed, layer: 'routing', affects: [...callers, ...behind] } as const;
    const evidence = [
      `Service ${subject.name} ${inventory.summarize('services', service).text}`,
      callers.length > 0 && `it is used by ${formatSome(callers.map(formatSubject), 3)}`,
      ...suffering.slice(0, 1).flatMap((each) =>
        listErrors(each)
          .slice(-1)
          .map((line) => `log of ${each.name}: ${line}`),
      ),
    ];
    if (problems) {
      const state = `does not reach its Pods: ${problems.join(', ')}`;
      // Charts often add a port, such as that for metrics, to a Service whose Pods do not declare it.
      const isPartial = problems.length < readObjects(service, 'spec.ports').length;
      return { ...draft, state, evidence, ...(isPartial && { isStrong: false, layer: 'unused' }) };
    }
    // A workload that cannot create its Pods has a lead of its own.
    if (behind.some(({ fault }) => fault !== undefined)) return [];
    const idle = behind.find(({ object, job }) => object && !job && readNumber(object, 'spec.replicas') === 0);
    if (idle)
      return { ...draft, subject: idle, state: `is scaled to 0, so the Service ${subject.name} has no Pod`, evidence };
    const likely = findUnserved(service, neighbours);
    if (likely === undefined)
      return {
        ...draft,
        layer: isConfirmed ? 'routing' : 'unused',
        state: `selects no Pod with ${selector}`,
        evidence,
      };
    const labels = readPairs(likely.template, 'metadata.labels');
    const state = `selects no Pod with ${selector}, and no Service selects ${formatSubject(likely)}, which has ${labels}`;
    return {
      ...draft,
      isStrong: isConfirmed || likely.name === subject.name,
      affects: [...callers, likely],
      state,
      evidence,
    };
  });
}

/** Returns the running workload that a Service was probably meant for: one with its name, or a value of its selector. */
function findUnserved(service: JsonObject, workloads: readonly Examined[]): Examined | undefined {
  const unserved = workloads.filter(({ services, pods, job }) => services.length === 0 && pods.length > 0 && !job);
  const wanted = Object.values(readObject(service, 'spec.selector'));
  const sharesValue = ({ template }: Examined) =>
    Object.values(readObject(template, 'metadata.labels')).some((value) => wanted.includes(value));
  return unserved.find(({ name }) => name === readName(service)) ?? unserved.find(sharesValue);
}
