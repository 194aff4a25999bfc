import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import type { ToolName } from '#protocols/manifest.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { ToolRefusal } from '../../context/task/tool-refusal.ts';
import type { Intent, TextResult, Tool } from '../../context/tools/tool.ts';
import { listMcpTools } from '../tools/node/mcp-calls.ts';
import { TOOLS } from '../tools/tools.ts';

type CallOutcome = TextResult | ToolRefusal | Wait;

/** A tool with everything that it works on. */
interface CallableTool {
  /** It changes something outside the task, which is limited. */
  readonly hasEffect: boolean;
  /**
   * @param raw the arguments as written by the model
   * @param name of the call's effect, the same when the step is repeated
   */
  run(raw: string, name: string): Promise<CallOutcome>;
}

/** The tools that the model may call now, by name. */
export type Toolbox = ReadonlyMap<string, CallableTool>;

/** Returns why a write must not happen; undefined if it may. */
export type WriteGuard = (
  intent: Intent,
  call: { readonly tool: ToolName; readonly name: string },
) => Promise<string | Wait | undefined>;

/** Returns tools that change nothing but the state of their workflow. */
export function bindTools<C>(tools: ReadonlyMap<string, Tool<C>>, context: C): Toolbox {
  const refuseEffect = () => Promise.reject(new MeshError('internal', { problem: 'a local tool requested an effect' }));
  return new Map(
    [...tools].map(([name, tool]) => [name, { hasEffect: false, run: bind(tool, context, refuseEffect) }]),
  );
}

/** Returns built-in tools, and for `mcp` the allowed tools of MCP servers. */
export function grantTools(names: readonly ToolName[], step: StepContext, guard?: WriteGuard): Toolbox {
  const builtIn = names
    .filter((tool) => tool !== 'mcp')
    .map((tool): [string, CallableTool] => {
      const perform = (intent: Intent, name: string) => performWrite(intent, { tool, name }, step, guard);
      return [tool, { hasEffect: TOOLS[tool].access === 'write', run: bind(TOOLS[tool], step.toolContext, perform) }];
    });
  return new Map([...builtIn, ...(names.includes('mcp') ? listMcpTools(step) : [])]);
}

function bind<C>(
  tool: Tool<C>,
  context: C,
  perform: (intent: Intent, name: string) => Promise<CallOutcome>,
): CallableTool['run'] {
  return async (raw, name) => {
    const checked = tool.check(raw);
    if (!checked.ok) return { refusal: checked.problem, isMalformed: true };
    const outcome = await checked.run(context);
    return 'intent' in outcome ? perform(outcome.intent, name) : outcome;
  };
}

async function performWrite(
  intent: Intent,
  call: Parameters<WriteGuard>[1],
  { task, toolContext: { redact }, parts: { effects } }: StepContext,
  guard: WriteGuard | undefined,
): Promise<CallOutcome> {
  const { assignment, event } = task;
  const hops = event.hops + 1;
  if (assignment === undefined || effects === undefined || !effects.serves(intent.kind))
    return { refusal: 'this kind of write is disabled on this node.' };
  if (hops > MAX_HOPS) return { refusal: 'the event exceeds the hop limit.' };
  const refused = await guard?.(intent, call);
  if (refused !== undefined) return isWait(refused) ? refused : { refusal: redact(refused) };
  const { ref } = await effects.perform({ ...assignment, ...intent, name: call.name, hops }, task.signal);
  return { wrote: true, text: `Done: ${redact(ref.url ?? ref.id)}` };
}
