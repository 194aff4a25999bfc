import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../../context/tools/node-tool.ts';
import { SERVER_ERROR } from '../../logs/last-errors.ts';
import { formatSome } from '../../render.ts';
import { type Draft, formatSubject } from '../draft.ts';
import { formatAge } from '../format-age.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { findMainError, type Trouble } from '../trouble.ts';
import { Uses } from '../uses.ts';
import { type Change, findChange } from './find-change.ts';
import { listRoutes } from './routes.ts';

/** A change is listed if it came at most this long before the trouble, and is strong within the shorter time. */
const [LISTED_MS, CLOSE_MS] = [HOUR_MS, 5 * MINUTE_MS];
/** What a caller does takes effect at once. */
const CALLER_MS = 2 * MINUTE_MS;
/** The clocks of a node and of the API server differ a little. */
const SKEW_MS = 1_000;
const MAX_TROUBLED = 50;

/** Many workloads share a change, and only one of their drafts is kept, so its texts are written afterwards. */
type Candidate = Omit<Draft, 'state' | 'evidence'> & { readonly explain: () => Pick<Draft, 'state' | 'evidence'> };

/**
 * Finds the changes that trouble followed, and recent ones that may have left no trace in the cluster.
 * @param found the leads of the other checks
 */
export function checkChanges(scene: Scene, found: readonly Draft[]): Draft[] {
  const { now } = scene.inventory;
  const uses = new Uses(scene, listRoutes(scene));
  const proofs = found.filter(({ isStrong, layer }) => isStrong && layer !== 'status');
  const troubled = scene.workloads
    .filter(({ trouble, fault }) => trouble && (trouble.isSerious || fault))
    .sort((a, b) => Number(b.isNamed) - Number(a.isNamed));
  const causes = troubled.slice(0, MAX_TROUBLED).flatMap((workload) => {
    const { trouble, fault } = workload;
    // Where Kubernetes or another check names the obstacle, a change nearby is no second cause.
    const isExplained =
      (fault !== undefined && !fault.isMild && fault.stage !== 'run') ||
      proofs.some(({ subject, layer, affects }) =>
        subject === workload ? layer === 'routing' : affects?.includes(workload),
      );
    return trouble ? listCauses(workload, trouble, isExplained, uses, now) : [];
  });
  const recent = scene.workloads.filter((each) => scene.isInScope(each)).flatMap((each) => listRecent(each, uses, now));
  // One change is followed by errors all along a chain of calls, and the first link says most.
  const sorted = [
    ...causes.sort((a, b) => Number(b.isStrong) - Number(a.isStrong) || a.distance - b.distance),
    ...recent,
  ];
  return [...Map.groupBy(sorted, ({ subject }) => formatSubject(subject)).values()].flatMap((same) =>
    same.slice(0, 1).map(({ explain, ...first }) => ({
      ...first,
      ...explain(),
      affects: same.flatMap(({ layer, affects = [] }) => (layer === first.layer ? affects : [])),
    })),
  );
}

function listCauses(
  workload: ExaminedWorkload,
  trouble: Trouble,
  isExplained: boolean,
  uses: Uses,
  now: number,
): (Candidate & { readonly distance: number })[] {
  const { since, isStartKnown, isSerious } = trouble;
  const isClose = ({ time }: Change) => isStartKnown && since - time < CLOSE_MS;
  // Of the changes just before the trouble, the likeliest has a known effect, is no caller's, or else is the last.
  const weigh = (change: Change) => (isClose(change) ? 4 + (change.effect ? 2 : 0) + Number(!change.isCaller) : 0);
  const changes = uses
    .listAll(workload, since - LISTED_MS)
    .flatMap((use) => findChange(use, workload, since - (use.isCaller ? CALLER_MS : LISTED_MS), since + SKEW_MS) ?? [])
    .sort((a, b) => weigh(b) - weigh(a) || b.time - a.time);
  let changed: readonly string[] | undefined;
  const listChanged = () =>
    (changed ??= changes.map((each) => `${formatSubject(each.subject)} (${formatAge(now - each.time)} ago)`));
  return changes.map((change, at) => {
    const isOwn = change.subject === workload;
    const explain = () => {
      const before = isStartKnown ? `${formatAge(since - change.time)} before` : 'before';
      const others = listChanged().toSpliced(at, 1);
      return {
        state: `${describe(change, now)}, ${before} ${isOwn ? 'it' : formatSubject(workload)} began to fail: ${trouble.text}`,
        evidence: [
          change.record,
          !isOwn && change.how,
          change.summarize?.(),
          others.length > 0 && `other changes before it: ${formatSome(others, 4)}`,
        ],
      };
    };
    const isLikely = isSerious && !isExplained && (at === 0 || !change.isCaller);
    return {
      subject: change.subject,
      isStrong: isLikely && isClose(change) && isWorse(workload, now) && (at === 0 || isOwn),
      layer: !isLikely ? 'recent' : isOwn ? 'program' : 'change',
      // What is wrong with the changed workload itself says more than what others notice of it.
      isAside: change.workload?.trouble !== undefined || change.workload?.fault !== undefined,
      explain,
      affects: isOwn ? [] : [workload],
      distance: change.distance ?? 0,
    };
  });
}

/** The log of a new Pod does not show whether the old one had the same errors, so requests or calls must fail. */
function isWorse({ fault, log, calls, errors }: ExaminedWorkload, now: number): boolean {
  if (fault !== undefined || findMainError(log, now)?.onset === 'new') return true;
  return calls.some(({ error }) => error !== undefined) || errors.some((line) => SERVER_ERROR.test(line));
}

/** A wrong route or setting often fails no Pod, and logs nothing. */
function listRecent(workload: ExaminedWorkload, uses: Uses, now: number): Candidate[] {
  return uses.listDirect(workload).flatMap((use): Candidate | [] => {
    const change = findChange(use, workload, now - LISTED_MS, Infinity);
    if (change === undefined) return [];
    return {
      subject: use.subject,
      isStrong: false,
      layer: 'recent',
      isAside: true,
      explain: () => ({
        state: describe(change, now),
        evidence: [change.record, use.subject !== workload && use.how, use.summarize?.()],
      }),
      affects: use.subject === workload ? [] : [workload],
      time: change.time,
    };
  });
}

function describe({ verb, time, detail, effect }: Change, now: number): string {
  return joinParts([`${verb} ${formatAge(now - time)} ago`, detail && `(${detail})`, effect && `and ${effect}`], ' ');
}
