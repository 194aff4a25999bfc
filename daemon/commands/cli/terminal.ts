import type { PromptOptions } from './prompt.ts';

/** The parts of the process that a command uses. */
export interface Terminal {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** Where a package would install the service. It may not be installed. */
  readonly service?: Service;
  readonly stdin: Input;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  /** Wall-clock milliseconds. */
  now(): number;
  /** Returns a signal that the first Ctrl-C aborts. Before this call, Ctrl-C ends the process. */
  interrupted(): AbortSignal;
}

/** Paths and user of the package's systemd unit. */
export interface Service {
  readonly config: string;
  /** Its environment file. */
  readonly environment: string;
  readonly user: string;
  readonly home: string;
}

export const SERVICE: Service = {
  config: '/etc/mindmesh/mindmesh.yaml',
  environment: '/etc/mindmesh/environment',
  user: 'mindmesh',
  home: '/var/lib/mindmesh',
};

interface Input {
  readonly isTTY: boolean;
  /** Reads to the end. */
  read(): Promise<Buffer>;
  /** Prompts in a terminal. Undefined if the user closes the input instead of answering. */
  prompt(question: string, options: PromptOptions): Promise<string | undefined>;
}

export interface OutputStream {
  readonly isTTY: boolean;
  /** Width of the window; undefined if there is none. */
  readonly columns: number | undefined;
  /** @param onFlushed called once the text is flushed to the operating system; not called on failure */
  write(text: string | Uint8Array, onFlushed?: () => void): void;
}

export function processTerminal(): Terminal {
  // A reader that closes the pipe early (`| head`) is not an error.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    process.exit(error.code === 'EPIPE' ? 0 : 1);
  });
  return {
    env: process.env,
    cwd: process.cwd(),
    service: SERVICE,
    stdin: {
      // Node opens the stream when it is first used.
      get isTTY() {
        return process.stdin.isTTY === true;
      },
      read: async () => Buffer.concat(await process.stdin.toArray()),
      prompt: async (question, options) => (await import('./prompt.ts')).promptLine(question, options),
    },
    stdout: wrapStream(process.stdout),
    stderr: wrapStream(process.stderr),
    now: () => Date.now(),
    interrupted: () => {
      const controller = new AbortController();
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => controller.abort());
      return controller.signal;
    },
  };
}

function wrapStream(stream: NodeJS.WriteStream): OutputStream {
  return {
    isTTY: stream.isTTY === true,
    get columns() {
      return stream.isTTY ? stream.columns : undefined;
    },
    write: (text, onFlushed) => {
      stream.write(text, (error) => {
        if (!error) onFlushed?.();
      });
    },
  };
}
