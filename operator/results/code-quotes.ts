import type { FileReads, SealedForge } from '#agents/context/gate/forge-methods.ts';
import { gateForge } from '#agents/context/gate/gate-forge.ts';
import { BoundedMap } from '#lib/bounded-map.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import type { SubjectFinding } from '#protocols/api/results.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { quoteLines } from '#roles/text/diff/quote-lines.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

export interface CodeQuotesParts {
  /** Absent if this node has no credentials. */
  readonly forge: SealedForge | undefined;
  /** The demo repository, which is read from its own forge. */
  readonly sample?: { readonly repository: string; readonly forge: SealedForge };
  readonly runtime: Pick<Runtime, 'after'>;
  readonly redact: Redact;
}

type Quote = Pick<SubjectFinding, 'code' | 'codeProblem'>;
type FileRef = Parameters<FileReads['file']>[0];

const MAX_QUOTED_FINDINGS = 20;
const MAX_CACHED_QUOTES = 1_000;
/** A slow forge must not hold up the rest of the page. */
const TIMEOUT_MS = 5_000;
const RETRY_MS = 60_000;

/** Reads the code of findings from the forge, since records hold none. Cached: an open page reloads on every change. */
export class CodeQuotes {
  readonly #parts: CodeQuotesParts;
  readonly #cached = new BoundedMap<string, Promise<Quote>>(MAX_CACHED_QUOTES);

  constructor(parts: CodeQuotesParts) {
    this.#parts = parts;
  }

  attach(repository: string, findings: readonly SubjectFinding[]): Promise<SubjectFinding[]> {
    const quoted = findings.map(async (finding, index) => {
      const { path, line, head } = finding;
      if (path === undefined || line === undefined || head === undefined) return finding;
      if (index >= MAX_QUOTED_FINDINGS)
        return { ...finding, codeProblem: `code is loaded only for the first ${MAX_QUOTED_FINDINGS} findings` };
      return { ...finding, ...(await this.#quote({ repository, path, ref: head }, line)) };
    });
    return Promise.all(quoted);
  }

  #quote(file: FileRef, line: number): Promise<Quote> {
    const key = JSON.stringify([file, line]);
    const quote =
      this.#cached.get(key) ??
      this.#read(file, line).catch((error: unknown) => {
        this.#parts.runtime.after(RETRY_MS, () => this.#cached.delete(key));
        return { codeProblem: errorMessage(error) };
      });
    this.#cached.set(key, quote);
    return quote;
  }

  async #read(file: FileRef, line: number): Promise<Quote> {
    const { sample, runtime, redact } = this.#parts;
    const { forge } = file.repository === sample?.repository ? sample : this.#parts;
    if (forge === undefined) return { codeProblem: 'this node has no credentials for the forge' };
    // A model wrote the path, and it becomes part of a URL.
    if (file.path.split(/[\\/]/).includes('..')) return { codeProblem: 'the path is outside the repository' };
    const late = () => new Error('the request to the forge timed out');
    // An operator sees the lines of excluded files too, but no keys.
    const gated = gateForge(forge, async () => []);
    const found = await runWithTimeout((signal) => gated.file(file, signal), { ms: TIMEOUT_MS, late }, runtime);
    const code = found && quoteLines(redact(found.text), line, line);
    return code ? { code } : { codeProblem: 'the line was not found on the forge' };
  }
}
