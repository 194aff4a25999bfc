import type { PeerId } from '../../protocols/ids.ts';
import { buildSlotId, computeDigest } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { usageRecord } from './agent-records.ts';
import { pullRequestEvent } from './events.ts';
import {
  acceptedRecord,
  distributionRecord,
  doneRecord,
  effectRecord,
  eventRecord,
  intendedRecord,
  resultOf,
  settledRecord,
  startedRecord,
} from './records.ts';

const GENERALS = ['security-general', 'code-review-general', 'testing-general'];
const SEVERITIES = ['high', 'medium', 'low'] as const;
const WORDS = 'the query limit page of user request is not checked before cache token reads null when list error'.split(
  ' ',
);

/** Returns a text that differs with the seed, and so compresses no better than prose. */
function writeText(seed: string, words: number): string {
  const digits = Array.from({ length: words / 16 + 1 }, (_, i) => computeDigest([seed, String(i)], 16)).join('');
  return Array.from({ length: words }, (_, i) => WORDS[Number.parseInt(digits.charAt(i), 16)]).join(' ');
}

/** Returns the id of the remark that the `index`-th general finds in the review of an event. */
export function remarkId(number: number, index: number): string {
  return computeDigest([String(number), String(index)], 6);
}

export interface ReviewOptions {
  readonly subject: string;
  readonly peer: PeerId;
  /** An earlier review, whose most severe finding this one reports as fixed. */
  readonly fixes?: number;
}

/** Returns all records of a review of a new head by three generals, each with one finding, from a model. */
export function reviewRecords(number: number, { subject, peer, fixes }: ReviewOptions): MeshRecord[] {
  const head = computeDigest([String(number)], 40);
  const pull = { body: writeText(subject, 150), head: { ref: 'topic', sha: head, repository: 'acme/app' } };
  const decision = distributionRecord(number, [peer], { subject, review: { base: 'main', head, generals: GENERALS } });
  const slots = GENERALS.flatMap((general) =>
    decision.slots.map((plan) => ({ ...plan, general, slot: buildSlotId(general) })),
  );
  const tasks = slots.flatMap(({ slot, general }, index) => {
    const seed = `${number} ${general}`;
    const text = { title: writeText(`${seed} title`, 8), detail: writeText(seed, 80) };
    const finding = { severity: SEVERITIES[index] ?? 'low', ...text, where: `src/${general}.ts`, line: 1 + number };
    const { answer, ...result } = resultOf(writeText(`${seed} summary`, 50));
    const settled = fixes === undefined || index > 0 ? [] : [remarkId(fixes, 0)];
    const review = { title: general, head, least: 'low', onLines: true } as const;
    const reviewed = {
      answer: { ...answer, findings: [finding], settled },
      review: { ...review, repeats: { 0: remarkId(number, index) } },
    };
    return [
      acceptedRecord(number, { slot, general, subject }),
      startedRecord(number, { slot }),
      usageRecord(number, { slot, general }),
      doneRecord(number, { slot, result: { ...result, general, engine: 'model', ...reviewed } }),
    ];
  });
  return [
    eventRecord(number, {}, { subject, kind: 'pr_updated', data: pullRequestEvent(pull).data }),
    { ...decision, slots },
    ...tasks,
    intendedRecord(number),
    effectRecord(number),
    settledRecord(number),
  ];
}
