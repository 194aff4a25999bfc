import { MeshError } from '#protocols/errors.ts';

/**
 * Writing files below this path requires a separate permission.
 * https://docs.github.com/rest/authentication/permissions-required-for-github-apps
 */
export const WORKFLOWS_DIR = '.github/workflows/';

/** @param repository `owner/name` */
export function workflowsPermissionError(repository: string, cause: unknown): MeshError {
  const facts = { repository, permission: 'Workflows', what: `files below ${WORKFLOWS_DIR}` };
  return new MeshError('github-permission-missing', facts, { cause });
}
