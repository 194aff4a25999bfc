import { readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { SERVER_ERROR } from '../../logs/last-errors.ts';
import { formatWrite, type Write } from '../../managers.ts';
import { formatSome } from '../../render.ts';
import { type Draft, formatSubject } from '../draft.ts';
import { formatAge } from '../format-age.ts';
import { readWrites } from '../reading/reduce.ts';
import type { Examined, Scene } from '../scene.ts';
import { findMainError, type Trouble } from '../trouble.ts';
import { type Use, Uses } from '../uses.ts';
import { listRoutes } from './routes.ts';

/** A change is listed if it came at most this long before the trouble, and is strong within the shorter time. */
const [LISTED_MS, CLOSE_MS] = [HOUR_MS, 5 * MINUTE_MS];
/** Kubernetes records whole seconds, and the clocks of a node and the API server differ. */
const SKEW_MS = 5_000;
/** The objects of one installation are created within this time of each other. */
const INSTALL_MS = 30_000;
const MAX_TROUBLED = 50;

interface Change extends Use {
  readonly write: Write;
  readonly time: number;
  readonly isCreation: boolean;
}

/**
 * Finds the writes that trouble followed, and recent ones that may have left no trace in the cluster.
 * @param found the leads of the other checks
 */
export function checkChanges(scene: Scene, found: readonly Draft[]): Draft[] {
  const uses = new Uses(scene, listRoutes(scene));
  const proofs = found.filter(({ isStrong, layer }) => isStrong && layer !== 'status');
  const troubled = scene.workloads
    .filter(({ trouble }) => trouble)
    .sort((a, b) => Number(b.isNamed) - Number(a.isNamed));
  return [
    ...troubled.slice(0, MAX_TROUBLED).flatMap((workload) => {
      const { trouble, fault } = workload;
      // Where Kubernetes or another check names the obstacle, a change nearby is no second cause.
      const isExplained =
        (fault !== undefined && !fault.isMild && fault.stage !== 'run') ||
        proofs.some(({ affects }) => affects?.includes(workload));
      return trouble ? listCauses(workload, trouble, isExplained, uses, scene.inventory.now) : [];
    }),
    ...scene.workloads
      .filter((each) => scene.isInScope(each))
      .flatMap((workload) => listRecent(workload, uses, scene.inventory.now)),
  ];
}

function listCauses(workload: Examined, trouble: Trouble, isExplained: boolean, uses: Uses, now: number): Draft[] {
  const { since, isStartKnown, isSerious } = trouble;
  const changes = uses
    .listAll(workload)
    .flatMap((use) => findChange(use, workload, since - LISTED_MS, since + SKEW_MS) ?? [])
    .sort((a, b) => b.time - a.time);
  return changes.map((change, at): Draft => {
    const isClose = isStartKnown && since - change.time < CLOSE_MS;
    const before = isStartKnown ? `${formatAge(since - change.time)} before` : 'before';
    const isOwn = change.subject === workload;
    const others = changes
      .filter((each) => each !== change)
      .map((each) => `${formatSubject(each.subject)} (${each.write.time})`);
    return {
      subject: change.subject,
      // Of several changes, the trouble followed the last.
      isStrong: isSerious && isClose && isWorse(workload, now) && !isExplained && (at === 0 || isOwn),
      layer: !isSerious || isExplained ? 'recent' : isOwn ? 'program' : 'change',
      state: `${describe(change, now)}, ${before} ${isOwn ? 'it' : formatSubject(workload)} began to fail: it ${trouble.text}`,
      isAside: 'trouble' in change.subject && change.subject.trouble !== undefined,
      evidence: [
        formatChange(change),
        !isOwn && change.how,
        change.summarize?.(),
        others.length > 0 && `other changes before it: ${formatSome(others, 4)}`,
      ],
      affects: isOwn ? [] : [workload],
    };
  });
}

/** The log of a new Pod does not show whether the old one had the same errors, so requests or calls must fail. */
function isWorse({ fault, log, calls, errors }: Examined, now: number): boolean {
  if (fault !== undefined || findMainError(log, now)?.onset === 'new') return true;
  return calls.some(({ error }) => error !== undefined) || errors.some((line) => SERVER_ERROR.test(line));
}

/** A wrong route or setting often fails no Pod, and logs nothing. */
function listRecent(workload: Examined, uses: Uses, now: number): Draft[] {
  return uses.listDirect(workload).flatMap((use): Draft | [] => {
    const change = findChange(use, workload, now - LISTED_MS, Infinity);
    if (change === undefined) return [];
    const stale = use.subject.kind === 'ConfigMap' && describeStale(change, workload);
    return {
      subject: use.subject,
      isStrong: false,
      layer: 'recent',
      state: `${describe(change, now)}${stale ? `, but ${stale}` : ''}`,
      isAside: true,
      evidence: [formatChange(change), use.subject !== workload && use.how, use.summarize?.()],
      affects: use.subject === workload ? [] : [workload],
      time: change.time,
    };
  });
}

/** Returns the last write in a period that is no part of the workload's installation. */
function findChange(use: Use, workload: Examined, from: number, to: number): Change | undefined {
  const [created, installed] = [readCreation(use.object), readCreation(workload.object ?? workload.pods.at(-1))];
  // Labels and annotations change often and mean little, except to the controllers of routes and to policies.
  const matters = ({ fields }: Write) => use.hasActiveMetadata || fields.some((field) => !field.startsWith('metadata'));
  return readWrites(use.object)
    .filter(matters)
    .map((write) => ({
      ...use,
      write,
      time: Date.parse(write.time),
      isCreation: Date.parse(write.time) - created < SKEW_MS,
    }))
    .find(
      ({ time, isCreation }) =>
        time >= from &&
        time <= to &&
        time > installed + (isCreation ? INSTALL_MS : 0) &&
        !(isCreation && use.isHarmlessWhenNew),
    );
}

function readCreation(object: JsonObject | undefined): number {
  return Date.parse(readText(object, 'metadata.creationTimestamp')) || 0;
}

function describe({ isCreation, time }: Change, now: number): string {
  return `was ${isCreation ? 'created' : 'changed'} ${formatAge(now - time)} ago`;
}

function formatChange({ write }: Change): string {
  return `written by ${formatWrite(write)}`;
}

/** The kubelet updates a mounted ConfigMap, but neither variables nor a single mounted file. */
function describeStale({ subject: { name }, time }: Change, workload: Examined): string | false {
  const spec = readObject(workload.template, 'spec');
  const volumes = readObjects(spec, 'volumes').filter((each) => readText(each, 'configMap.name') === name);
  const isUpdated = readObjects(spec, 'containers')
    .flatMap((container) => readObjects(container, 'volumeMounts'))
    .some((mount) => mount.subPath === undefined && volumes.some((volume) => volume.name === mount.name));
  const isOlder = !workload.job && workload.pods.some((pod) => readCreation(pod) < time);
  return isOlder && !isUpdated && `Pods of ${formatSubject(workload)} started before, and keep the old values`;
}
