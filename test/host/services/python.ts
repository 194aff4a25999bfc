import { join } from 'node:path';
import { installPythonAgents } from '../../../scripts/rigs/python-agents/install.ts';

/** Google ADK exports no telemetry by default. This also overrides the settings of the machine. */
export const NO_TELEMETRY = { OTEL_SDK_DISABLED: 'true' };

/** Returns a Python that has the A2A SDK, Google ADK, Pydantic AI with FastA2A, uvicorn and Ruff. */
export async function pythonWithAgents(): Promise<string> {
  return join(await installPythonAgents(), 'bin/python');
}
