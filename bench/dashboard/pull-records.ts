import type { MeshEvent } from '../../protocols/events/event.ts';
import { computeDigest, type PeerId } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { pullRequestEvent } from '../../test/fakes/events.ts';
import { distributionRecord, eventRecord, settledRecord } from '../../test/fakes/records.ts';
import { reviewRecords } from '../../test/fakes/review-records.ts';

export const CHECKS_PER_PULL = 50;
const REPOSITORIES = 20;

/** Creates the records of numbered pull requests, dated now. Every fourth stays open, and the others are merged. */
export class PullRecords {
  readonly #peer: PeerId;
  #number = 0;

  constructor(peer: PeerId) {
    this.#peer = peer;
  }

  /** Returns a review with one high finding, the reports of CI, and the merge. */
  pull(pull: number): MeshRecord[] {
    const head = { ref: 'topic', sha: computeDigest([String(this.#number)], 40), repository: 'acme/app' };
    const { data } = pullRequestEvent({ number: pull + 1, state: 'closed', merged: true, head });
    return [
      ...this.review(pull),
      ...Array.from({ length: CHECKS_PER_PULL }, () => this.check(pull)).flat(),
      ...(pull % 4 === 0 ? [] : this.#withoutWork(pull, 'pr_merged', data)),
    ];
  }

  review(pull: number): MeshRecord[] {
    return place(pull, reviewRecords(this.#number++, { subject: locate(pull).subject, peer: this.#peer }));
  }

  check(pull: number): MeshRecord[] {
    return this.#withoutWork(pull, 'check_completed', {});
  }

  #withoutWork(pull: number, kind: MeshEvent['kind'], data: MeshEvent['data']): MeshRecord[] {
    const [number, { subject }] = [this.#number++, locate(pull)];
    return place(pull, [
      eventRecord(
        number,
        {},
        { kind, data, ...(kind === 'check_completed' && { type: 'com.github.check_run.completed' }) },
      ),
      distributionRecord(number, [], { subject, kind, slots: [] }),
      settledRecord(number),
    ]);
  }
}

function locate(pull: number): { repositoryId: number; repository: string; subject: string } {
  const repositoryId = 1 + (Math.floor(pull / 4) % REPOSITORIES);
  const repository = `acme/app-${repositoryId}`;
  return { repositoryId, repository, subject: `${repository}#${pull + 1}` };
}

function place(pull: number, records: readonly MeshRecord[]): MeshRecord[] {
  // The merge must be later than the review, also within one millisecond.
  const at = Date.now() + (records.some((each) => each.type === 'event' && each.event.kind === 'pr_merged') ? 1 : 0);
  const { repositoryId, ...where } = locate(pull);
  return records.map((record) => {
    if (record.type !== 'event') return { ...record, at };
    const data = { ...record.event.data, repositoryId };
    return { ...record, at, event: { ...record.event, ...where, time: new Date(at).toISOString(), data } };
  });
}
