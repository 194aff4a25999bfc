import { truncateWithCount } from '#lib/truncate.ts';
import { showsBehaviour } from '#protocols/display/proof-text.ts';
import { computeDigest } from '#protocols/ids.ts';
import { ACTION_PAYLOAD_BYTES } from '#protocols/records/agent-records.ts';
import { MAX_PROOF_TEST_BYTES, type Proof, REMARK_PROVED } from '#protocols/work/proof.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { splitReplacement } from '../publishing/suggestion.ts';
import { PROOF_ID_PREFIX } from '../queries/proofs.ts';
import { hasId, type Remark } from './remarks.ts';
import { type Judge, recordRemarkAction, type VerdictParts } from './verdicts.ts';

/** In characters. */
interface ProofLimits {
  readonly output: number;
  readonly fix: number;
  readonly test: number;
  /** Reason, command and directory. */
  readonly line: number;
}

/** Tried in this order until the proof fits: the test is truncated last, because it may be committed. */
const TRUNCATION_LEVELS: readonly ProofLimits[] = [
  { output: 4_000, fix: 6_000, test: MAX_PROOF_TEST_BYTES, line: 1_000 },
  { output: 1_500, fix: 4_000, test: MAX_PROOF_TEST_BYTES, line: 1_000 },
  { output: 500, fix: 1_000, test: MAX_PROOF_TEST_BYTES, line: 500 },
  // Fits even if JSON needs six bytes for every character.
  { output: 300, fix: 300, test: 900, line: 250 },
];

/** Records a proof. The publisher then updates the remark. Of repeats for one event, the first counts. */
export function recordProof(by: Judge, proof: Proof, parts: VerdictParts): Promise<void> {
  const actionId = `${PROOF_ID_PREFIX}${computeDigest([by.subject, proof.remark, proof.head, by.eventId], 20)}`;
  return recordRemarkAction(by, { actionId, actionType: REMARK_PROVED, payload: fitProof(proof, parts.redact) }, parts);
}

function fitProof(proof: Proof, redact: Redact): Proof {
  let fitted = proof;
  for (const limits of TRUNCATION_LEVELS) {
    fitted = truncateProof(proof, limits, redact);
    if (Buffer.byteLength(JSON.stringify(fitted)) <= ACTION_PAYLOAD_BYTES) break;
  }
  return fitted;
}

/** Masks first, because a partial secret is not recognised. */
function truncateProof({ test, passedWith, ...proof }: Proof, limits: ProofLimits, redact: Redact): Proof {
  const fit = (text: string, maxChars: number) => truncateWithCount(redact(text), maxChars);
  const patch = fit(test?.patch ?? '', limits.test);
  return {
    ...proof,
    reason: fit(proof.reason, limits.line),
    test: test && {
      patch,
      command: fit(test.command, limits.line),
      directory: fit(test.directory, limits.line),
      output: keepBothEnds(redact(test.output), limits.output),
      isAltered: patch === test.patch ? test.isAltered : true,
    },
    passedWith: passedWith && {
      ...passedWith,
      ...(passedWith.kind === 'fix' && { patch: fit(passedWith.patch, limits.fix) }),
      ...(passedWith.kind === 'suggestion' && { replacement: fit(passedWith.replacement, limits.fix) }),
    },
  };
}

/** Test runners print a failure at the start or at the end. */
function keepBothEnds(output: string, maxChars: number): string {
  if (output.length <= maxChars) return output;
  const half = Math.floor(maxChars / 2);
  return `${truncateWithCount(output.slice(0, -half), half)}\n${output.slice(-half).toWellFormed()}`;
}

/**
 * Returns the proof that is shown for a remark: the newest, unless an earlier one at the same commit reproduced it,
 * or else showed its behaviour.
 * @param proofs oldest first
 */
export function selectProof<P extends Proof>(
  remark: Pick<Remark, 'id' | 'aliases'>,
  proofs: readonly P[],
): P | undefined {
  const own = proofs.filter((proof) => hasId(remark, proof.remark));
  const newest = own.at(-1);
  const atHead = own.filter(({ head }) => head === newest?.head);
  return atHead.findLast(({ result }) => result === 'reproduced') ?? atHead.findLast(showsBehaviour) ?? newest;
}

/** Whether the test passed with exactly the fix that the remark has now. A later finding may have replaced it. */
export function isSuggestionTested({ head, line, fix }: Pick<Remark, 'head' | 'line' | 'fix'>, proof: Proof): boolean {
  const { result, passedWith: tested } = proof;
  if (result !== 'reproduced' || tested?.kind !== 'suggestion' || line === undefined || fix === undefined) return false;
  // The lines may have moved between the two commits.
  const isSameRange =
    fix.endLine - line === tested.endLine - tested.line && (head !== proof.head || line === tested.line);
  return (
    isSameRange && splitReplacement(fix.replacement).join('\n') === splitReplacement(tested.replacement).join('\n')
  );
}
