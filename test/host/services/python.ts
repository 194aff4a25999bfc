import { join } from 'node:path';
import { installPythonAgents } from '../../../scripts/rigs/python-agents/install.ts';

/** Returns a Python that has the A2A SDK, Pydantic AI with FastA2A, uvicorn and Ruff. */
export async function pythonWithAgents(): Promise<string> {
  return join(await installPythonAgents(), 'bin/python');
}
