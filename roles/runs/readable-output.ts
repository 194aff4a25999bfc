import { plural } from '../../lib/plural.ts';
import { AgentOutput, type AgentProgress } from './agent-output.ts';

/**
 * Makes a job's output readable: the agent's messages and tool calls, and at the end its usage. Lines of unknown
 * agents, and everything that is not JSON of an agent, stay unchanged.
 */
export async function* formatAgentOutput(lines: AsyncIterable<string>): AsyncGenerator<string> {
  const output = new AgentOutput();
  for await (const line of lines) {
    const previous = output.progress;
    output.push(`${line}\n`);
    const current = output.progress;
    if (current.session === undefined || !line.startsWith('{')) yield line;
    else yield* formatChanges(previous, current);
  }
  const { toolCalls, promptTokens, completionTokens, costUsd } = output.progress;
  if (promptTokens === 0) return;
  const cost = costUsd === 0 ? '' : `, $${costUsd.toFixed(2)}`;
  yield `${plural(toolCalls, 'tool call')}, ${promptTokens} input tokens, ${completionTokens} output tokens${cost}`;
}

function* formatChanges(previous: AgentProgress, current: AgentProgress): Generator<string> {
  if (current.lastMessage !== undefined && current.lastMessage !== previous.lastMessage) yield current.lastMessage;
  const calls = current.toolCalls - previous.toolCalls;
  if (calls > 0) yield `-> ${current.tool}${calls > 1 ? ` and ${calls - 1} more` : ''}`;
}
