import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { AgentAction } from './agent-actions.ts';
import { AgentOutput } from './agent-output.ts';

const MAX_COMMAND_CHARS = 500;
const MAX_FAILURE_LINES = 20;
const MAX_FAILURE_CHARS = 2_000;

/**
 * Makes a job's output readable: the agent's messages, its tool calls with their commands, the end of the output of
 * those that failed, and at the end its usage. Lines of unknown agents, and everything that is not JSON of an agent,
 * stay unchanged.
 * @param redact masks again after decoding, because JSON's escapes can hide a secret from the first pass
 */
export async function* formatAgentOutput(lines: AsyncIterable<string>, redact: Redact): AsyncGenerator<string> {
  const output = new AgentOutput();
  const format = createActionFormatter(redact);
  for await (const line of lines) {
    const actions = output.push(line);
    if (output.progress.session === undefined || !line.startsWith('{')) yield line;
    else yield* actions.flatMap(format);
  }
  const { toolCalls, promptTokens, completionTokens, costUsd } = output.progress;
  if (promptTokens === 0) return;
  const cost = costUsd === 0 ? '' : `, $${costUsd.toFixed(2)}`;
  yield `${plural(toolCalls, 'tool call')}, ${promptTokens} input tokens, ${completionTokens} output tokens${cost}`;
}

/** Texts are masked before they are truncated, so that no part of a secret remains. */
function createActionFormatter(redact: Redact): (action: AgentAction) => string[] {
  /** Calls may run in parallel, so a failure repeats its call. */
  const calls = new Map<string | undefined, string>();
  return (action) => {
    if (action.kind === 'message') return [redact(action.text)];
    if (action.kind === 'failure') {
      const end = takeEnd(redact(action.output).trim());
      return [`<- failed: ${calls.get(action.id) ?? 'a tool call'}`, ...end.map((line) => `   ${line}`)];
    }
    const command = redact(action.command ?? '')
      .trim()
      .replace(/\r?\n/g, '\\n');
    const shown = truncate(command, MAX_COMMAND_CHARS);
    const label = shown === '' ? action.tool : `${action.tool}: ${shown}`;
    calls.set(action.id, label);
    return [`-> ${label}`];
  };
}

function takeEnd(text: string): string[] {
  const lines = text === '' ? [] : text.slice(-MAX_FAILURE_CHARS).split('\n').slice(-MAX_FAILURE_LINES);
  return lines.join('\n') === text ? lines : ['…', ...lines];
}
