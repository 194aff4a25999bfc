import type { AskRequest, AskResult } from '#protocols/api/ask.ts';
import type { ScheduleRequest, ScheduleResult } from '#protocols/api/schedule.ts';
import { assertRole } from '../../web/http/auth/caller.ts';
import type { McpApi } from '../../web/http/routes/mcp.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';

/** Exposes the operator API over MCP, limited to the caller's role. */
export function composeMcp(api: OperatorApi, version: string): McpApi {
  return {
    mcp: async (request, body, caller) => {
      // Loaded on demand: few nodes get MCP requests.
      const { handleMcpRequest } = await import('../../adapters/mcp/handler.ts');
      const asOperator =
        <R extends object, A>(name: string, act: (request: R & { readonly by: string }) => Promise<A>) =>
        async (given: R): Promise<A> => {
          assertRole(caller, 'operator');
          const attributed = { ...given, by: caller.name };
          const answer = await act(attributed);
          await api.onAction?.({ name, by: caller.name, request: attributed, answer });
          return answer;
        };
      const schedule = asOperator<ScheduleRequest, ScheduleResult>('schedule', api.schedule);
      const ask = asOperator<AskRequest, AskResult>('ask', api.ask);
      return handleMcpRequest({ ...api, schedule, ask }, version, request, body);
    },
  };
}
