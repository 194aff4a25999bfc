import * as z from 'zod';
import { BASE_RESULTS, PROOF_RESULTS } from '../display/proof-text.ts';
import { UsageSchema } from './result.ts';

/** Type of the `action` records with the result of an attempt to reproduce a remark with a test. */
export const REMARK_PROVED = 'remark_proved';

/** A test must fit into its record, with its output and a fix. */
export const MAX_PROOF_TEST_BYTES = 8_000;

/** Up to these sizes, a proof installs and runs the whole suite. Larger ones rarely compile within the time limit. */
export const MAX_WHOLE_SUITE_GO_FILES = 500;
export const MAX_WHOLE_SUITE_CRATES = 5;

const ProofTestSchema = z.object({
  /** Unified diff against the head. */
  patch: z.string(),
  command: z.string(),
  /** Where the command ran, relative to the repository. Empty or `.` for its root. */
  directory: z.string(),
  /** Output of the run at the head. */
  output: z.string(),
  /** Set if the patch was masked or truncated for the record. It can then be read, but not applied. */
  isAltered: z.literal(true).optional(),
});

const PassedWithSchema = z.discriminatedUnion('kind', [
  /** Exactly the fix that the remark suggests. Its lines are those at the head. */
  z.object({ kind: z.literal('suggestion'), line: z.int(), endLine: z.int(), replacement: z.string() }),
  /** Another fix, as a unified diff. */
  z.object({ kind: z.literal('fix'), patch: z.string() }),
  z.object({ kind: z.literal('base'), sha: z.string() }),
]);

/** Payload of such a record. All of it is public, except the model and its usage. */
export const ProofSchema = z.object({
  /** Id of the remark. */
  remark: z.string(),
  /** Commit at which the test ran. */
  head: z.string(),
  result: z.enum(PROOF_RESULTS),
  /** Set if the test failed at the head, and passed with other code. Only `passed` reproduces the remark. */
  atBase: z.enum(BASE_RESULTS).optional(),
  /** Why the remark was not reproduced, or what the test shows. Whole sentences. */
  reason: z.string(),
  test: ProofTestSchema.optional(),
  /** Set if reproduced: the test failed at the head, and passed with this. */
  passedWith: PassedWithSchema.optional(),
  model: z.string().optional(),
  usage: UsageSchema.optional(),
});
export type Proof = z.infer<typeof ProofSchema>;
