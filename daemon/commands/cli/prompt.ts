import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';

export interface PromptOptions {
  /** The answer is not echoed. */
  readonly isSecret: boolean;
  readonly signal: AbortSignal;
}

/** Reads a line from the terminal of this process. Undefined after Ctrl-C, Ctrl-D or an abort. */
export function promptLine(question: string, { isSecret, signal }: PromptOptions): Promise<string | undefined> {
  const output = isSecret ? new Writable({ write: (_chunk, _encoding, done) => done() }) : process.stderr;
  // This disables the terminal's own echo, so it comes before the question.
  const lines = createInterface({ input: process.stdin, output, terminal: true, historySize: 0, signal });
  if (isSecret) process.stderr.write(question);
  return new Promise((resolve) => {
    lines.once('close', () => resolve(undefined));
    lines.question(question, (answer) => {
      if (isSecret) process.stderr.write('\n');
      resolve(answer);
      lines.close();
    });
  });
}
