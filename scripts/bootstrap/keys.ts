import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../daemon/node/config/write-file.ts';
import { decodeText, normalizeNewlines } from '../../protocols/settings/text.ts';

/** Files that are not meant for Pods. */
const LOCAL = /^(root\.json|talos-.*)$/;

/** The files in `keys/` of an organisation's directory. */
export class Keys {
  readonly #dir: string;
  readonly #isDryRun: boolean;
  readonly #texts = new Map<string, string>();
  readonly #used = new Set<string>();

  constructor(dir: string, isDryRun: boolean) {
    this.#dir = dir;
    this.#isDryRun = isDryRun;
    for (const name of readdirSync(dir).sort()) {
      if (name.startsWith('.') || !statSync(join(dir, name)).isFile()) continue;
      const text = readText(join(dir, name)).trim();
      if (text === '') console.log(`  warning: keys/${name} is empty, and is ignored`);
      else this.#texts.set(name, text);
    }
  }

  names(): string[] {
    return [...this.#texts.keys()];
  }

  has(name: string): boolean {
    return this.#texts.has(name);
  }

  /** Returns the key without its final newline, which tailscaled would treat as part of the key. */
  use(name: string): string | undefined {
    this.#used.add(name);
    return this.#texts.get(name);
  }

  unused(): string[] {
    return this.names().filter((name) => !this.#used.has(name) && !LOCAL.test(name));
  }

  /** A dry run does not call `make`, which may create the key on a server. */
  async write(name: string, make: () => string | Promise<string>): Promise<void> {
    const text = this.#isDryRun ? 'x'.repeat(64) : (await make()).trim();
    if (!this.#isDryRun) await writeFileAtomic(join(this.#dir, name), text);
    this.#texts.set(name, text);
    console.log(`  ${this.#isDryRun ? 'would write' : 'wrote'} keys/${name}`);
  }
}

export function readText(file: string): string {
  return normalizeNewlines(decodeText(readFileSync(file)));
}
