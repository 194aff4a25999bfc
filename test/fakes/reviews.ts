import type { RemarkAtForge } from '../../agents/review/publishing/plan.ts';
import type { Review } from '../../agents/review/remarks/remarks.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import type { Proof } from '../../protocols/work/proof.ts';
import type { Answer, Finding, Result, ReviewNote } from '../../protocols/work/result.ts';
import { eventId } from './records.ts';

/** Commits of a pull request, oldest first. */
export const HEADS = ['1', '2', '3'].map((digit) => digit.repeat(40)) as [string, string, string];

export const FAULT: Finding = {
  severity: 'high',
  title: 'Compares with ==',
  detail: 'It takes as long as it matches.',
  where: 'src/login.ts',
  line: 2,
};

/** Reproduces `knownRemark`. */
export const PROOF = {
  remark: 'aaaaaa',
  head: HEADS[0],
  result: 'reproduced',
  atBase: 'passed',
  reason: '',
  test: {
    patch: '--- /dev/null\n+++ b/web/login.test.ts\n@@ -0,0 +1 @@\n+test(compares);\n',
    command: 'node --test login.test.ts',
    directory: 'web',
    output: 'not ok 1 compares',
  },
  passedWith: { kind: 'suggestion', line: 2, endLine: 2, replacement: 'safe(a, b)' },
} as const satisfies Proof;

export const OBSERVED: Proof = { ...PROOF, result: 'not-reproduced', atBase: 'failed', passedWith: undefined };

export interface ReviewFields
  extends Partial<Pick<Answer, 'settled' | 'confidence' | 'summary' | 'recommendations' | 'rollout'>>,
    Pick<Result, 'incomplete' | 'degraded' | 'model'> {
  readonly head?: string;
  readonly note?: Partial<ReviewNote>;
  readonly engine?: Result['engine'];
}

/** Returns a general's review of a commit; `code-review` stands for `code-review-general`. */
export function reviewOf(name: string, findings: readonly Finding[], fields: ReviewFields = {}): Review {
  const { head = HEADS[0], note, engine = 'model', settled, confidence = 0.9, incomplete, degraded } = fields;
  const general = `${name}-general`;
  return {
    eventId: eventId(HEADS.indexOf(head) + 1),
    slot: buildSlotId(general),
    general,
    engine,
    ...(fields.model !== undefined && { model: fields.model }),
    answer: {
      summary: fields.summary ?? 'It was read.',
      findings: [...findings],
      recommendations: fields.recommendations ?? [],
      confidence,
      ...(fields.rollout && { rollout: fields.rollout }),
      ...(settled && { settled }),
    },
    ...(incomplete && { incomplete }),
    ...(degraded !== undefined && { degraded }),
    note: { title: name, head, least: 'low', onLines: true, ...note },
  };
}

/** Returns a remark as known after reading the forge. */
export function knownRemark(fields: Partial<RemarkAtForge> = {}): RemarkAtForge {
  return {
    id: 'aaaaaa',
    head: HEADS[0],
    path: 'src/login.ts',
    line: 2,
    severity: 'high',
    title: FAULT.title,
    detail: FAULT.detail,
    by: ['security-general'],
    isSettled: false,
    isBlocking: false,
    isOnLine: true,
    isByRules: false,
    lineNow: 2,
    isInChange: true,
    ...fields,
  };
}
