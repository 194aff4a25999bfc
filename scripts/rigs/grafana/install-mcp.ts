import { execFile } from 'node:child_process';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../../shared/cached.ts';

export const MCP_GRAFANA_VERSION = '2.1.1';
const PROGRAM = 'mcp_grafana/bin/mcp-grafana';

/** Returns Grafana's MCP server, installed once per machine from its makers' wheel, which holds the compiled program. */
export async function installMcpGrafana(): Promise<string> {
  const spec = `mcp-grafana==${MCP_GRAFANA_VERSION}`;
  const folder = await cached('mcp-grafana', [spec, process.platform, process.arch], async (part) => {
    console.error(`fetching from PyPI: ${spec}`);
    const flags = ['--quiet', '--no-deps', '--only-binary=:all:', '--target', part];
    await promisify(execFile)('python3', ['-m', 'pip', 'install', ...flags, spec]);
    // The wheel leaves this to its launcher.
    await chmod(join(part, PROGRAM), 0o755);
  });
  return join(folder, PROGRAM);
}
