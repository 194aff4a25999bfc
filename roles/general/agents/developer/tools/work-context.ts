import type { ToolContext } from '../../../context/tool-context.ts';
import type { WorkingCopy } from './working-copy.ts';

/** What the developer's tools work on during one turn. */
export interface WorkContext extends ToolContext {
  readonly copy: WorkingCopy;
  /** Whether the model had seen a file whole when it made the calls of this turn. */
  hasSeen(path: string): boolean;
  /** Notes that the model gets these lines, from 1. */
  noteRead(path: string, lines: { readonly from: number; readonly to: number; readonly of: number }): void;
  noteWritten(path: string): void;
  /** Milliseconds that commands may still take. */
  remainingMs(): number;
}
