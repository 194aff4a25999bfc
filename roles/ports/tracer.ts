import type { TaskId } from '#protocols/ids.ts';
import type { Message, ToolCall } from './models/model.ts';
import type { TokenCounts } from './models/model-provider.ts';

/** Work whose duration no record captures. */
export type Operation =
  | {
      readonly type: 'model';
      readonly provider: string;
      readonly model: string;
      readonly maxTokens?: number;
      readonly messages?: readonly Message[];
    }
  | { readonly type: 'endpoint'; readonly endpoint: string }
  | { readonly type: 'tool'; readonly call: ToolCall }
  | { readonly type: 'effect'; readonly kind: string; readonly key: string };

export interface OperationResult {
  /** Why it failed: a code, never a message, which may quote a prompt. */
  readonly error?: string;
  /** The model that answered. */
  readonly model?: string;
  readonly tokens?: TokenCounts;
  readonly text?: string;
  readonly calls?: readonly ToolCall[];
}

/** Never throws, and never waits. */
export type EndSpan = (result?: OperationResult) => void;

export interface Tracer {
  begin(task: TaskId, operation: Operation): EndSpan;
}

export type SpanAttributes = Readonly<Record<string, string | number | undefined>>;

/** A span that has ended. Ids are hexadecimal, times wall-clock milliseconds. */
export interface Span {
  readonly traceId: string;
  /** Default: a random one, for spans without children. */
  readonly spanId?: string;
  readonly parentId: string | undefined;
  readonly name: string;
  readonly kind: 'INTERNAL' | 'CLIENT' | 'PRODUCER';
  readonly startedAt: number;
  readonly endedAt: number;
  readonly attributes: SpanAttributes;
  readonly error?: string;
}

export interface SpanSink {
  /** Queues the span, or drops it if the queue is full. */
  add(span: Span): void;
}
