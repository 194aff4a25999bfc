import { readObject, readObjects } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { formatWrite, type Write } from '../../managers.ts';
import { listConfigMaps } from '../../rollouts/config-maps.ts';
import { formatSubject } from '../draft.ts';
import { readWrites } from '../reading/reduce.ts';
import type { ExaminedWorkload } from '../scene.ts';
import type { Use } from '../uses.ts';
import { readCreation } from '../workloads.ts';
import { describeDifferences, describeHold } from './revisions.ts';

/** What happens within this time counts as one step. */
const STEP_MS = 5_000;
/** The objects of one installation are created within this time of each other. */
const INSTALL_MS = 30_000;

export interface Change extends Use {
  readonly time: number;
  /** `was changed` */
  readonly verb: string;
  readonly detail?: string;
  /** What the objects prove that it has done, or has not. */
  readonly effect?: string | false;
  /** Who wrote which fields. */
  readonly record?: string;
}

/** Returns the last change of an object in a period that is no part of the installation of its user. */
export function findChange(use: Use, user: ExaminedWorkload, from: number, to: number): Change | undefined {
  const installed = readCreation(user.object ?? user.pods.at(-1));
  const isInPeriod = (time: number) => time >= from && time <= to;
  const changes = [...listWritten(use, user, isInPeriod), ...(use.isCaller ? listScaled(use) : [])];
  return changes
    .filter(({ time, verb }) => isInPeriod(time) && time > installed + (verb === CHANGED ? 0 : INSTALL_MS))
    .sort((a, b) => b.time - a.time)[0];
}

const [CHANGED, CREATED] = ['was changed', 'was created'];

function listWritten(use: Use, user: ExaminedWorkload, isInPeriod: (time: number) => boolean): Change[] {
  const { object, workload, subject } = use;
  // Labels and annotations change often and mean little, except to the controllers of routes and to admission.
  const matters = ({ fields }: Write) => use.hasActiveMetadata || fields.some((field) => !field.startsWith('metadata'));
  return readWrites(object)
    .filter((write) => isInPeriod(Date.parse(write.time)) && matters(write))
    .flatMap((write): Change | [] => {
      const time = Date.parse(write.time);
      const isCreation = time - readCreation(object) < STEP_MS;
      if (isCreation ? use.isHarmlessWhenNew : use.isOnlyWhenNew) return [];
      const isRolledOut = Math.abs(Date.parse(workload?.rollout?.created ?? '') - time) < STEP_MS;
      return {
        ...use,
        time,
        verb: isCreation ? CREATED : CHANGED,
        detail: workload && isRolledOut ? describeDifferences(workload) : undefined,
        effect: workload
          ? describeHold(workload)
          : subject.kind === 'ConfigMap' && describeStale(subject.name, time, user),
        record: `written by ${formatWrite(write)}`,
      };
    });
}

/** Kubernetes records no time for scaling, but Pods that joined older ones of the same revision show it. */
function listScaled(use: Use): Change[] {
  const { pods = [], job } = use.workload ?? {};
  const time = readCreation(pods[0]);
  const added = pods.filter((pod) => time - readCreation(pod) < STEP_MS).length;
  const revisions = new Set(pods.map((pod) => readObjects(pod, 'metadata.ownerReferences')[0]?.name));
  if (job || added === pods.length || revisions.size > 1) return [];
  return [{ ...use, time, verb: `got ${plural(added, 'new Pod')}`, detail: `it now has ${pods.length}` }];
}

/** The kubelet updates a mounted ConfigMap, but neither variables nor a single mounted file. */
function describeStale(name: string, time: number, user: ExaminedWorkload): string | false {
  const spec = readObject(user.template, 'spec');
  const mounts = readObjects(spec, 'containers').flatMap((container) => readObjects(container, 'volumeMounts'));
  const isUpdated = (volume: JsonObject) => !mounts.some((mount) => mount.name === volume.name && 'subPath' in mount);
  const volumes = readObjects(spec, 'volumes').filter((volume) => !isUpdated(volume));
  const isFrozen = listConfigMaps({ spec: { containers: spec.containers, volumes } }).includes(name);
  const isOlder = !user.job && user.pods.some((pod) => readCreation(pod) < time);
  return isFrozen && isOlder && `older Pods of ${formatSubject(user)} keep its old values`;
}
