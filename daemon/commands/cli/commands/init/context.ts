import type { Args } from '../../args.ts';
import type { Terminal } from '../../terminal.ts';
import type { Checklist } from './checklist.ts';
import type { NodeFiles } from './node-files.ts';
import type { Questions } from './questions.ts';

/** What the steps of `mindmesh init` share. */
export interface InitContext {
  readonly args: Args;
  readonly terminal: Terminal;
  readonly files: NodeFiles;
  readonly questions: Questions;
  readonly checklist: Checklist;
  readonly signal: AbortSignal;
}
