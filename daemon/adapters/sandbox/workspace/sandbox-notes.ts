import { IMAGE_NOTE, type SandboxResult, type WorkspaceSpec } from '#roles/ports/code/workspace.ts';
import { explainExhaustedLimits } from './exhausted-limits.ts';

export type Unsupported = Pick<WorkspaceSpec, 'image' | 'services'>;

const NEEDS_JOBS = 'because this node runs tests in bubblewrap instead of Kubernetes Jobs (sandbox.jobs)';

/**
 * Adds what the reader of a result must know about its sandbox.
 * @param image in which the command ran
 */
export function explainResult(
  result: SandboxResult,
  image: string | undefined,
  unsupported: Unsupported,
): SandboxResult {
  const { services = [] } = unsupported;
  const problems = [
    ...(result.installProblem === undefined ? [] : [result.installProblem]),
    ...services.map((each) => `The service ${each.image} is unavailable, ${NEEDS_JOBS}.`),
  ];
  const installProblem = problems.join('\n');
  const output = installProblem === '' ? result.output : `${result.output}\n${installProblem}\n`.trimStart();
  const hasFailed = result.exitCode !== 0;
  const notes = [
    ...(result.notes ?? []),
    ...(hasFailed ? explainExhaustedLimits(output) : []),
    ...(unsupported.image === undefined ? [] : [`The image ${unsupported.image} was not used, ${NEEDS_JOBS}.`]),
    ...(image === undefined
      ? []
      : [`${IMAGE_NOTE} ${image}. For other programs or versions, set \`image\` in \`.mindmesh.yaml\`.`]),
  ];
  return { ...result, output, ...(installProblem !== '' && { installProblem }), ...(notes.length > 0 && { notes }) };
}
