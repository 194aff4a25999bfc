import { basename } from 'node:path';
import type { Concern } from '#protocols/api/operator.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { formatProblem, type Problem } from '#protocols/settings/problem.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { readPolicy } from '#roles/policy/orgs/read-policy.ts';
import type { Policy } from '#roles/policy/orgs/schema.ts';
import { type ConfigFileSystem, REAL_FILE_SYSTEM } from '../../node/config/files.ts';

export interface PolicySource {
  /** Absolute path of `orgs.yaml`. */
  readonly file: string;
  /** Name of this org. */
  readonly self: string;
}

export interface LoadedPolicy {
  readonly policy: Policy;
  /** Number of its tests that pass. */
  readonly tests: number;
  /** Warnings about what does not work as intended; the file is still used. */
  readonly concerns: readonly Concern[];
}

/**
 * Loads the policy and runs its tests. Returns undefined if there is no file.
 * @throws MeshError `policy-invalid` with every problem
 */
export async function loadPolicy(source: PolicySource, files: Pick<ConfigFileSystem, 'read'> = REAL_FILE_SYSTEM) {
  const text = await readPolicyFile(source.file, files);
  return text === undefined ? undefined : parsePolicy(text, source);
}

/** @throws MeshError `policy-invalid` */
export async function readPolicyFile(
  file: string,
  files: Pick<ConfigFileSystem, 'read'> = REAL_FILE_SYSTEM,
): Promise<string | undefined> {
  try {
    const bytes = await files.read(file);
    return bytes && decodeText(bytes);
  } catch (error) {
    throw new MeshError(
      'policy-invalid',
      { file, problem: `it cannot be read: ${errorMessage(error)}` },
      { cause: error, fix: 'Check that org.policyFile is a file that this user can read.' },
    );
  }
}

/** @throws MeshError `policy-invalid` */
export function parsePolicy(text: string, { file, self }: PolicySource): LoadedPolicy {
  const read = readPolicy(text, { file: basename(file), self });
  if (read.ok) return { policy: read.policy, tests: read.tests, concerns: read.warnings.map(toConcern) };
  const lines = read.problems.map(formatProblem);
  const problem = lines.length === 1 ? lines.join('') : lines.map((line) => `\n  ${line}`).join('');
  throw new MeshError('policy-invalid', { file, problem });
}

function toConcern(warning: Problem): Concern {
  const fix = 'Fix the file, and check it with `mindmesh policy test`. No restart is needed.';
  return { level: 'warning', about: 'policy', problem: formatProblem(warning), fix };
}
