import * as z from 'zod';
import type { AskRequest, AskResult } from '#protocols/api/ask.ts';
import type { Endpoint } from '#protocols/api/endpoint.ts';
import { OPERATOR_API } from '#protocols/api/operator-api.ts';
import type { ScheduleRequest, ScheduleResult } from '#protocols/api/schedule.ts';
import { IdSchema } from '#protocols/ids.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { assertRole } from '../../web/http/auth/caller.ts';
import { maskResponse } from '../../web/http/mask-response.ts';
import type { McpApi } from '../../web/http/routes/mcp.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';

/** Exposes the operator API over MCP, limited to the caller's role. */
export function composeMcp(api: OperatorApi, version: string): McpApi {
  return {
    mcp: async (request, body, caller, redact) => {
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
      return handleMcpRequest(maskAnswers({ ...api, schedule, ask }, redact), version, request, body);
    },
  };
}

/** Masks each answer as its route does. The protocol turns answers into text, in which no schema says what is an id. */
function maskAnswers(api: OperatorApi, redact: Redact): OperatorApi {
  const handlers = Object.entries<Endpoint>(OPERATOR_API).map(([name, { response, paged }]) => {
    const handle = api[name as keyof typeof OPERATOR_API] as (request: unknown) => Promise<unknown>;
    const schema = paged ? z.object({ items: response, next: IdSchema }) : response;
    return [name, async (request: unknown) => maskResponse(await handle(request), schema, redact)];
  });
  return { ...api, ...Object.fromEntries(handlers) };
}
