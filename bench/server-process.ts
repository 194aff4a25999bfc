import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';

/**
 * Time limit for the message `ready`. It usually takes a second, but a minute on a machine that runs thirty other
 * processes.
 */
const READY_MS = 120_000;

export interface ProcessOptions {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly execArgv?: readonly string[];
  /** Program and arguments to start it with. Default: this Node. */
  readonly launcher?: readonly string[];
}

interface Ready {
  readonly ready: true;
  readonly url: string;
}

/** A server or load generator in its own process. Only its stderr is shown. */
export class ServerProcess {
  readonly url: string;
  readonly #child: ChildProcess;

  constructor(child: ChildProcess, url: string) {
    this.#child = child;
    this.url = url;
  }

  /** @param file a TypeScript file, which Node runs directly */
  static async start(
    file: string,
    { args = [], env = {}, execArgv = [], launcher = [process.execPath] }: ProcessOptions = {},
  ): Promise<ServerProcess> {
    const [execPath, ...before] = launcher;
    const child = fork(file, [...args], {
      execPath,
      execArgv: [...before, ...execArgv],
      env: { ...process.env, ...env },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      serialization: 'advanced',
    });
    const [message] = await Promise.race([
      once(child, 'message', { signal: AbortSignal.timeout(READY_MS) }),
      once(child, 'exit').then(() => Promise.reject(new Error(`${file} ended before it was ready`))),
    ]);
    if (!isReady(message)) throw new Error(`${file} sent another message before it was ready`);
    return new ServerProcess(child, message.url);
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Sends a message and resolves with the next one received. */
  ask(message: object): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const fail = () => reject(new Error('the process ended without an answer'));
      this.#child.once('exit', fail).once('message', (reply) => {
        this.#child.off('exit', fail);
        resolve(reply);
      });
      this.#child.send(message);
    });
  }

  /** Resolves when the process has ended for any reason. */
  get exited(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return Promise.resolve();
    return once(this.#child, 'exit').then(() => undefined);
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const exit = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await exit;
  }
}

function isReady(message: unknown): message is Ready {
  return typeof message === 'object' && message !== null && 'ready' in message;
}
