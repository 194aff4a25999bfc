import { loadReviewState } from '../../../agents/review/queries/review-state.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { REVIEW_CHECK } from '../../../protocols/work/review-state.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import { flawReview } from '../../fakes/flaw-finder.ts';
import { replyWith } from '../../fakes/scripted-model.ts';
import { OfficeMesh, type OfficeOptions } from '../month/office.ts';
import { REPOSITORY } from '../month/payloads.ts';

export const OUTAGE = { model: 'm', problem: 'it is switched off' };
export const MODEL_FAILURES = {
  refused: new MeshError('model-refused', OUTAGE),
  unavailable: new MeshError('model-unavailable', OUTAGE),
  nonsense: new MeshError('model-nonsense', OUTAGE),
};
export const LOST = () => [];

export type ReviewDesk = Awaited<ReturnType<typeof openReviewDesk>>;

/** A mesh with the shipped generals and routes that is connected to its repository. Its model finds planted flaws. */
export async function openReviewDesk(options: OfficeOptions = {}, answer = findFlaws) {
  const habit: { failure?: Error | undefined; delayMs: number } = { delayMs: 0 };
  const model: Model = {
    promptTokens: () => 200_000,
    turn: async (request) => {
      if (habit.failure !== undefined) throw habit.failure;
      await mesh.pause(habit.delayMs);
      const prompt = request.messages.map(({ text }) => text).join('\n');
      return replyWith(request, { value: answer(prompt) });
    },
  };
  const mesh: OfficeMesh = await OfficeMesh.open({ ...options, model });
  const { github } = mesh;
  await mesh.pass(5_000);
  github.tellOfRepository();
  await mesh.pass(2_000);
  const checkAt = (sha: string) => github.checks.findLast((each) => each.name === REVIEW_CHECK && each.sha === sha);
  const subjectOf = (number: number) => `${REPOSITORY}#${number}`;
  const listReconciled = () =>
    mesh.records.flatMap((each) =>
      each.type === 'event' && each.event.data.facts?.reconciled && !each.event.causationid ? [each.event] : [],
    );
  const listReviews = (number: number, head = github.stateOf(number).head) => {
    const subjects = new Map(
      mesh.records.flatMap((each) => (each.type === 'event' ? [[each.event.id, each.event.subject] as const] : [])),
    );
    const ends = mesh.records.flatMap((each) =>
      each.type === 'done' && subjects.get(each.eventId) === subjectOf(number) ? [each] : [],
    );
    // A node that returns may finish a task that another one has taken over. That is one review.
    return [...new Map(ends.map(({ eventId, slot, result }) => [`${eventId} ${slot}`, result])).values()].filter(
      ({ review, incomplete }) => review?.head === head && !incomplete,
    );
  };
  return {
    mesh,
    github,
    habit,
    subjectOf,
    checkAt,
    /** `pending`, `given-up` or the conclusion. */
    check: (number: number) => {
      const check = checkAt(github.stateOf(number).head);
      return check?.unfinished ?? check?.conclusion;
    },
    state: (number: number) => mesh.during(loadReviewState(subjectOf(number), mesh.partsOf('desk'))),
    /** Lists the generals that have completed a review of a head, once for each time. */
    reviewers: (number: number, head?: string) =>
      toNames(listReviews(number, head).filter(({ general }) => REVIEWERS.includes(general))),
    /** Like `reviewers`, but only those that did not skip the change, and with the deployment general. */
    readers: (number: number, head?: string) =>
      toNames(listReviews(number, head).filter(({ passed }) => passed === undefined)),
    /** Two nodes may write the same event. */
    reconciled: () => [...new Map(listReconciled().map((event) => [event.id, event])).values()],
  };
}

function toNames(results: readonly Result[]): string[] {
  return results.map(({ general }) => general).sort();
}

function findFlaws(prompt: string): object {
  return { ...flawReview(prompt), labels: [] };
}

export const REVIEWERS = ['architecture', 'code-review', 'quality-assurance', 'security'].map(
  (name) => `${name}-general`,
);
