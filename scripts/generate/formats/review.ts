import type { FindingProof, LocalReviewView } from '../../../protocols/api/review.ts';
import { type Fields, UNLISTED } from './fields.ts';

const CHECK = '[check of findings](../reviews.md#the-check-of-findings)';

const PROOF_FIELDS: Fields<FindingProof> = {
  result: '`reproduced`, `not-reproduced` or `not-run`.',
  reason: 'The reason for that result.',
  atBase: "The test's [result at the base commit](../proof.md#when-a-finding-is-reproduced).",
  test: 'The `patch` that adds the test, the `command` that ran it, the `directory` in which it ran, and its `output`.',
  passedWith: {
    text: 'Present only if the finding was reproduced.',
    fields: {
      kind: "The code with which the test passed: `suggestion` is the finding's own fix, `fix` is another fix (given in `patch`), and `base` is the code before the change.",
    },
  },
  model: UNLISTED,
  usage: UNLISTED,
};

export const REVIEW_FIELDS: Fields<LocalReviewView> = {
  state: 'Whether the review is `complete`, `partial` or `not-done`.',
  verdict: 'The result in one sentence.',
  advice: 'A list of what the generals say about the change as a whole.',
  findings: {
    text: 'The list of findings.',
    items: {
      severity: '`info`, `low`, `medium`, `high` or `critical`.',
      kind: '`defect`, or `test` for a suggested test.',
      title: 'The title of the finding.',
      detail: 'The explanation, in Markdown.',
      generals: 'The generals that reported the finding.',
      path: 'The file, if the finding names one.',
      line: 'The first line, if the finding names one.',
      endLine: 'The last line, if the finding names one.',
      code: 'The code around these lines, if it is available.',
      replacement: 'The suggested fix. It is present only if it fits the file and adds no syntax error.',
      proof: { text: 'Present only with `--prove`.', fields: PROOF_FIELDS },
      id: UNLISTED,
      isInChange: UNLISTED,
      engine: UNLISTED,
    },
  },
  generals: {
    text: 'The review of each general.',
    items: {
      name: 'The name of the general.',
      state: '`reviewed`, `partial`, `not-done`, or `passed`, which means that the general skipped the change.',
      model: 'The model that the general used.',
      summary: `The general's own words, which the ${CHECK} has not verified. Base decisions on \`verdict\` and \`advice\` instead.`,
      recommendations: "The general's recommendations. Like `summary`, they are not verified.",
      joined: 'Why a specialist read the change.',
      problem: "If the general's review is incomplete, this gives the cause.",
      fix: 'What to do about the `problem`.',
      unread: 'What an incomplete review did not read.',
      title: UNLISTED,
      engine: UNLISTED,
    },
  },
  change: 'The reviewed change, with its `base`, `head`, `files`, `additions` and `deletions`.',
  notes: 'Sentences about excluded files, rejected findings and mistakes in the settings.',
  checkFailure: `The reason why the ${CHECK} failed, if it did.`,
  contextLimits: "How the model's context window or a rate limit restricted the review.",
  interrupted: 'This is `true` if you stopped the review with Ctrl-C.',
  posted: 'With `--post`, this states whether the pull request now shows this review.',
  refusals: 'With `--post`, this lists the writes that the forge refused although the review itself was posted.',
  reused:
    'This is present if a [saved review was reused](../review-command.md#pay-once-for-a-change). Its `head` is the commit that the saved review read.',
  usage:
    'The use of models, as `calls`, `promptTokens`, `completionTokens` and `costUsd`. `unpriced` lists the models whose price is unknown.',
  proofUsage: 'With `--prove`, this is the part of `usage` that the proofs caused.',
  durationMs: UNLISTED,
};
