import { readObject, readObjects, readText } from '#lib/fields.ts';
import { NamespaceSchema } from '../../arguments.ts';
import { WORKLOAD_KINDS } from '../../rollouts/revisions.ts';
import { loadWorkload } from '../../rollouts/workload.ts';
import { describeHistory } from '../../rollouts.ts';
import { formatSelector } from '../../selectors.ts';
import { listHosts } from '../calls.ts';
import { DNS_NAMESPACE, isRefusedByApi, needsDns } from '../causes.ts';
import { type Resource, readNamespace } from '../inventory.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { isManual } from '../workloads.ts';
import { readCalledNamespace, readKind } from './known-kinds.ts';
import type { Survey } from './survey.ts';

/** Further reads, which only the workloads in trouble justify. */

export const MAX_CALLED_NAMESPACES = 3;
const MAX_TROUBLED_NAMESPACES = 10;
const MAX_SELECTED = 20;

/** A cut list of Pods ends by position, and may lack just those that fail. */
export async function readMissingPods({ workloads }: Scene, survey: Survey): Promise<void> {
  const { inventory } = survey;
  const suspects = workloads
    .filter(({ isNamed, fault }) => isNamed || fault !== undefined)
    .filter(({ namespace }) => inventory.hasRead('pods') && !inventory.isComplete('pods', namespace))
    .sort((a, b) => Number(b.isNamed) - Number(a.isNamed) || a.failing.length - b.failing.length);
  await Promise.all(
    suspects.slice(0, MAX_SELECTED).map(({ namespace, name, object, job }) => {
      const labelSelector = formatSelector(readObject(job ?? object, 'spec.selector'));
      return labelSelector && readKind('pods', { namespace, labelSelector, subject: `the Pods of ${name}` }, survey);
    }),
  );
}

/** Reads the namespaces that failing calls lead to, and the settings and roles of what is in trouble. */
export async function followTrouble(
  scene: Scene,
  suspects: readonly ExaminedWorkload[],
  survey: Survey,
): Promise<void> {
  const troubled = suspects.filter(({ trouble, errors, isNamed }) => trouble || isNamed || errors.length > 0);
  const called = scene.isWholeCluster ? [] : listCalledNamespaces(troubled, scene);
  const dns = troubled.some(needsDns) ? [DNS_NAMESPACE] : [];
  const own = scene.addDependencies(troubled).map(({ namespace }) => namespace);
  const refused = troubled.filter(isRefusedByApi).map(({ namespace }) => namespace);
  const manual = troubled.flatMap(({ calls }) => calls.map(({ service }) => service)).filter(isManual);
  const readIn = (resource: Resource, namespaces: readonly string[]) =>
    [...new Set(namespaces)].slice(0, MAX_TROUBLED_NAMESPACES).map((namespace) => {
      const read = { namespace, subject: `${resource} of ${namespace}`, isOptional: true };
      return readKind(resource, read, survey);
    });
  await Promise.all([
    ...called.slice(0, MAX_CALLED_NAMESPACES).map((namespace) => readCalledNamespace(namespace, survey)),
    ...readIn('configmaps', scene.isWholeCluster ? [...dns, ...own] : []),
    ...readIn('endpointslices', manual.map(readNamespace)),
    ...readIn('roles', refused),
    ...readIn('rolebindings', refused),
  ]);
}

/** Only a name that is in an error or ends in `.svc` is followed: any other value may be a secret. */
function listCalledNamespaces(troubled: readonly ExaminedWorkload[], scene: Scene): string[] {
  const namespaces = troubled.flatMap((workload) => {
    const { errors, fault, template } = workload;
    const logged = [...errors, fault?.text ?? ''].flatMap(listHosts);
    const values = readObjects(template, 'spec.containers')
      .flatMap((container) => readObjects(container, 'env'))
      .map((entry) => readText(entry, 'value').slice(0, 2_000));
    const configured = values.flatMap(listHosts);
    const isInSettings = (host: string) => configured.some((each) => each.host === host);
    return [
      ...[...logged, ...configured].map(({ host }) => /\.([^.]+)\.svc(?:\.|$)/.exec(host)?.[1]),
      ...logged.map(({ host }) => isInSettings(host) && /^[a-z][^.]*\.([^.]+)$/.exec(host)?.[1]),
      needsDns(workload) && DNS_NAMESPACE,
    ];
  });
  return [...new Set(namespaces)]
    .flatMap((name) => NamespaceSchema.safeParse(name).data ?? [])
    .filter((namespace) => !scene.isInScope({ kind: 'Namespace', namespace, name: namespace }));
}

export async function readRollout(workload: ExaminedWorkload, { cluster, gaps, signal }: Survey): Promise<void> {
  const kind = WORKLOAD_KINDS.find((each) => each === `${workload.kind.toLowerCase()}s`);
  if (kind === undefined) return;
  const { namespace, name } = workload;
  const load = async (): Promise<ExaminedWorkload['rollout']> => {
    const loaded = await loadWorkload(kind, { namespace, name }, { cluster, signal });
    const { length: revisions, 0: newest } = loaded.history;
    const history = await describeHistory(namespace, loaded, { cluster, signal });
    return { ...history, revisions, created: newest?.created ?? '' };
  };
  workload.rollout = await gaps.read({ subject: `the rollouts of ${name}`, deadline: signal }, load());
}
