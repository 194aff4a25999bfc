import type { ToolContext } from '../../../context/tool-context.ts';
import type { WorkingCopy } from './working-copy.ts';

/** What the developer's tools work on during one turn. */
export interface WorkContext extends ToolContext {
  readonly copy: WorkingCopy;
  /** Whether the model had seen a file in full when it made the calls of this turn. */
  hasSeen(path: string): boolean;
  /** Records that the model was shown these lines (1-based). */
  noteRead(path: string, lines: { readonly from: number; readonly to: number; readonly of: number }): void;
  noteWritten(path: string): void;
  /** Milliseconds that commands may still take. */
  remainingMs(): number;
}
