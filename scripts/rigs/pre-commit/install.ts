import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { cached } from '../../shared/cached.ts';

/** Without nodeenv and virtualenv, which only hooks in other languages need. */
const SPECS = ['pre-commit==4.7.0', 'cfgv==3.5.0', 'identify==2.6.20', 'pyyaml==6.0.5'];

/** Returns the `PYTHONPATH` for `python3 -m pre_commit`, installed once per machine. */
export function installPreCommit(): Promise<string> {
  return cached('pre-commit', [...SPECS, process.platform, process.arch], async (part) => {
    console.error(`fetching from PyPI: ${SPECS.join(' ')}`);
    const flags = ['--quiet', '--no-deps', '--only-binary=:all:', '--target', part];
    await promisify(execFile)('python3', ['-m', 'pip', 'install', ...flags, ...SPECS]);
  });
}
