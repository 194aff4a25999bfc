import type { InstallSession } from '../../registries/session.ts';
import { describeFailure } from '../ecosystem.ts';

export const PIP_FLAGS = [
  '--prefer-binary',
  '--no-input',
  '--no-cache-dir',
  '--disable-pip-version-check',
  '--quiet',
  '--retries=1',
];

export function buildVenvEnv(venv: string): Record<string, string> {
  return { PATH: `${venv}/bin`, VIRTUAL_ENV: venv, UV_PROJECT_ENVIRONMENT: venv, UV_PYTHON: `${venv}/bin/python3` };
}

/** Creates a virtual environment that includes the system packages, such as pip. @returns what went wrong */
export async function createVenv(
  session: InstallSession,
  venv: string,
  python = 'python3',
): Promise<string | undefined> {
  const created = await session.run([python, '-m', 'venv', '--system-site-packages', '--without-pip', venv], {
    folder: '../tmp',
  });
  if (!created.ok) return describeFailure('python3 -m venv', '', created);
  const script = '"$0" -m pip --version || "$0" -m ensurepip';
  await session.run(['sh', '-c', script, `${venv}/bin/python3`], { folder: '../tmp' });
  for (const name of ['pip', 'pip3'])
    await session.write(`${venv}/bin/${name}`, `#!/bin/sh\nexec ${venv}/bin/python3 -I -m pip "$@"\n`, '755');
  return undefined;
}
