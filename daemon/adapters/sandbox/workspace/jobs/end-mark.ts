// The API server reports success when its connection to the kubelet breaks, and the end of a long output can get lost.
// So a script has finished only if its output ends with a mark, which follows all other bytes on the same stream.
import { randomBytes } from 'node:crypto';

/** With cgroup v1, and with `singleProcessOOMKill`, the container survives its memory limit. */
const PRINT_OOM_KILLS =
  'for file in /sys/fs/cgroup/memory.events /sys/fs/cgroup/memory/memory.oom_control; do [ ! -r $file ] || while read -r key count; do [ $key != oom_kill ] || echo $count; done < $file; done';
const MAX_MARK_BYTES = 128;

export interface ScriptEnd {
  readonly exitCode: number;
  readonly hasOomKill: boolean;
  /** Size of the file that `append` has named. */
  readonly fileBytes: number;
}

/** The mark of one script. */
export class EndMark {
  readonly #id = randomBytes(16).toString('hex');
  readonly #onOutput: (chunk: Buffer) => void;
  /** The last bytes, which may be the mark. */
  #held = Buffer.alloc(0);

  /** @param onOutput gets the output without the mark */
  constructor(onOutput: (chunk: Buffer) => void) {
    this.#onOutput = onOutput;
  }

  /** Returns the script with the mark. The same shell prints it, because a command kills all other processes. */
  append(script: string, file?: string): string {
    const size = file === undefined ? '0' : `$(wc -c < ${file})`;
    return `${script}\necho ${this.#id} $? ${size} $(${PRINT_OOM_KILLS})`;
  }

  add(chunk: Buffer): void {
    const bytes = Buffer.concat([this.#held, chunk]);
    this.#held = bytes.subarray(-MAX_MARK_BYTES);
    this.#onOutput(bytes.subarray(0, -MAX_MARK_BYTES));
  }

  /** Call this after the last output. Returns undefined if the mark is missing. */
  finish(): ScriptEnd | undefined {
    const mark = new RegExp(`${this.#id} (\\d+) (\\d+)(?: (\\d+))?\\n$`).exec(this.#held.toString('latin1'));
    this.#onOutput(this.#held.subarray(0, mark?.index));
    if (mark === null) return undefined;
    const [, code, size, kills = '0'] = mark;
    return { exitCode: Number(code), hasOomKill: kills !== '0', fileBytes: Number(size) };
  }
}
