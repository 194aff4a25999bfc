import type { Budget } from '#protocols/manifest.ts';
import type { Message, OutputFormat, ToolSpec } from '#roles/ports/models/model.ts';

/** What one agent contributes to the loop: its tools, its first prompt and the schema of its answer. */
export interface Agent<T, P extends Prompt = Prompt> {
  readonly form: OutputFormat<T>;
  /** Not called if the context window is too small for tools. Default: no tools. */
  readonly tools?: () => Promise<readonly ToolSpec[]>;
  /** Must return the same messages for every turn of a conversation, so that providers cache them. */
  readonly prompt: (space: PromptSpace) => Promise<P>;
  /** Default: that of the manifest. */
  readonly budget?: Budget;
  /** The model must answer now, whatever the budget still allows. */
  readonly isLast?: boolean;
  /** The answer may be long, such as code. */
  readonly isLong?: boolean;
}

export interface Prompt {
  readonly messages: readonly Message[];
}

/** What a first prompt has to fit. */
export interface PromptSpace {
  /** The tools that the model is offered. */
  readonly tools: readonly ToolSpec[];
  /** Token limit of a whole request. Infinite if none is known. */
  readonly maxTokens: number;
  /** Returns the tokens that may be added to these messages. With tools, as many again remain for their results. */
  readonly spareTokens: (fixed: readonly Message[]) => number;
}
