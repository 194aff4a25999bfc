import { assertRole } from '../../http/auth/caller.ts';
import type { McpApi } from '../../http/routes/mcp.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';

/** Exposes the operator API over MCP, limited to the caller's role. */
export function composeMcp(api: OperatorApi, version: string): McpApi {
  return {
    mcp: async (request, body, caller) => {
      // Loaded on demand: few nodes get MCP requests.
      const { handleMcpRequest } = await import('../../mcp/handler.ts');
      const schedule: OperatorApi['schedule'] = async (task) => {
        assertRole(caller, 'operator');
        const attributed = { ...task, by: caller.name };
        const answer = await api.schedule(attributed);
        await api.onAction?.({ name: 'schedule', by: caller.name, request: attributed, answer });
        return answer;
      };
      return handleMcpRequest({ ...api, schedule }, version, request, body);
    },
  };
}
