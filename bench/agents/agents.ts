import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { type Percentiles, percentilesOf } from '../percentiles.ts';
import { type ByThread, totalOf } from '../thread-cpu.ts';
import { takeTurns } from '../turns.ts';
import type { Reviewed } from './messages.ts';
import { outsideTime } from './outside-time.ts';
import { type ReviewMesh, startReviewMesh } from './review-mesh.ts';

export interface AgentsOptions {
  /** Number of pull requests to measure. */
  readonly events: number;
  readonly against?: Release;
  readonly profileDir?: string;
  readonly tell: (line: string) => void;
}

export interface AgentsReport extends Measured {
  readonly case: 'agents';
  readonly events: number;
  /** The release that took turns with this checkout. */
  readonly against?: Measured & { readonly release: string };
}

interface Measured {
  /** From the 202 to the first byte of the request at the model, excluding GitHub's share; ms. */
  readonly acknowledgedToModel: Percentiles;
  /** From the 202 to the review at GitHub, excluding the share of GitHub and the model; ms. */
  readonly acknowledgedToReview: Percentiles;
  /** The same including all of it. */
  readonly whole: Percentiles;
  /** Requests per review. */
  readonly requests: { readonly github: number; readonly model: number };
  /** Microseconds per review. */
  readonly threadMicros?: ByThread;
}

/** Lets Node compile the code of the new processes. */
const WARMUP_EVENTS = 20;
/** Long enough that a mesh is measured for nearly all its work, which continues after a review is posted. */
const EVENTS_PER_TURN = 20;

/** Has one pull request at a time reviewed. */
export async function runAgents({ events, against, profileDir, tell }: AgentsOptions): Promise<AgentsReport> {
  await using ours = await startReviewMesh({ profileDir });
  await using released = against && (await startReviewMesh({ release: against }));
  const meshes = released === undefined ? [ours] : [ours, released];
  for (const mesh of meshes) await mesh.warmUp(WARMUP_EVENTS);
  await takeTurns(meshes, { events, perTurn: EVENTS_PER_TURN });
  const report: AgentsReport = {
    case: 'agents',
    events,
    ...summarize(ours),
    against: against && released && { release: against, ...summarize(released) },
  };
  tell(describe('mindmesh', report));
  if (report.against !== undefined) tell(describe(report.against.release, report.against));
  return report;
}

function summarize({ reviews, threads }: ReviewMesh): Measured {
  const times = reviews.map(timesOf);
  const middle = (of: (reviewed: Reviewed) => number) => percentilesOf(reviews.map(of)).p50;
  return {
    acknowledgedToModel: percentilesOf(times.map(({ toModel }) => toModel)),
    acknowledgedToReview: percentilesOf(times.map(({ toReview }) => toReview)),
    whole: percentilesOf(times.map(({ whole }) => whole)),
    requests: { github: middle(({ github }) => github.length), model: middle(({ model }) => model.length) },
    threadMicros: threads.microsPer(reviews.length),
  };
}

function describe(name: string, { acknowledgedToModel, acknowledgedToReview, threadMicros = {} }: Measured): string {
  const [model, review] = [acknowledgedToModel, acknowledgedToReview].map(({ p50 }) => p50.toFixed(1));
  return `${name}: acknowledged → model: p50 ${model} ms; → review: p50 ${review} ms beyond model and GitHub; processor ${totalOf(threadMicros)} µs`;
}

/** GitHub may also have reported the branch. The pull request's webhook is the last one before the model was called. */
function timesOf({ hooks, github, model, postedAt }: Reviewed) {
  const asked = Math.min(...model.map(({ at }) => at));
  const acknowledgedAt = Math.max(...hooks.map(({ until }) => until).filter((until) => until <= asked));
  const outside = [...github, ...model];
  return {
    toModel: asked - acknowledgedAt - outsideTime(github, acknowledgedAt, asked),
    toReview: postedAt - acknowledgedAt - outsideTime(outside, acknowledgedAt, postedAt),
    whole: postedAt - acknowledgedAt,
  };
}
