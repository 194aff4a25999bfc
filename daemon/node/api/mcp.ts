import { assertRole } from '../../http/auth/caller.ts';
import type { McpApi } from '../../http/routes/mcp.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';

/** Answers agents with what people may ask too, and no more than their caller may. */
export function composeMcp(api: OperatorApi, version: string): McpApi {
  return {
    mcp: async (request, body, caller) => {
      // Loaded on demand: few nodes are asked.
      const { answerMcp } = await import('../../mcp/handler.ts');
      const schedule: OperatorApi['schedule'] = async (task) => {
        assertRole(caller, 'operator');
        const asked = { ...task, by: caller.name };
        const answer = await api.schedule(asked);
        await api.acted?.({ name: 'schedule', by: caller.name, request: asked, answer });
        return answer;
      };
      return answerMcp({ ...api, schedule }, version, request, body);
    },
  };
}
