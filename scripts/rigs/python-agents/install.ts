import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../../shared/cached.ts';

const REQUIREMENTS = join(import.meta.dirname, 'requirements.txt');

const run = promisify(execFile);

/**
 * Returns the directory of a virtual environment, installed once per machine. It is renamed after the installation, so
 * its scripts do not run: use `python -m`.
 */
export async function installPythonAgents(): Promise<string> {
  const { stdout: python } = await run('python3', ['-c', 'import sys; print(sys.executable, sys.version)']);
  return cached('python-agents', [readFileSync(REQUIREMENTS, 'utf8'), python, process.arch], async (part) => {
    console.error('fetching from PyPI: the A2A SDK, Google ADK, Pydantic AI, Ruff and the Slack SDK');
    await run('python3', ['-m', 'venv', part]);
    const flags = ['--quiet', '--no-deps', '--only-binary=:all:', '--requirement', REQUIREMENTS];
    await run(join(part, 'bin/python'), ['-m', 'pip', 'install', ...flags]);
  });
}
