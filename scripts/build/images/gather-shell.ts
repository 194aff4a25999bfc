import { gatherCertificates } from './certificates.ts';
import { gatherPackage } from './gather-package.ts';
import { gatherProgram } from './gather-program.ts';

/** Programs that container.sh calls, and those that people and agents expect for exploring a repository. */
export const SHELL_PACKAGES: readonly string[] = [
  ...['bash', 'dash', 'coreutils', 'grep', 'sed', 'mawk', 'findutils', 'diffutils'],
  ...['tar', 'gzip', 'git', 'openssh-client'],
];

/** Copies a shell and git. */
export function gatherShell(root: string): void {
  for (const each of SHELL_PACKAGES) gatherPackage(root, each);
  // An alternative provided by one of several packages, so no package lists it.
  gatherProgram(root, '/usr/bin/awk');
  gatherCertificates(root);
}
