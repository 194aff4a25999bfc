import { OWN_SECRET_MASK } from '#protocols/secrets/own-secret-mask.ts';

/** Shorter values occur in unrelated texts. */
export const MIN_CHARS = 6;
/** Shortest line of a secret that is masked on its own: a shorter one may be a word of a comment. */
const MIN_LINE_CHARS = 12;
/** Maximum number of tokens created at run time that are kept. The oldest are evicted first: they live for an hour. */
const MAX_LEARNED = 50;

/** The secrets of this node, configured or created since its start. They are found by their value, in any encoding. */
export class OwnSecrets {
  #configured: readonly string[];
  #learned: readonly string[] = [];
  #pattern: RegExp | undefined;

  constructor(configured: readonly string[] = []) {
    this.#configured = configured;
    this.#pattern = buildPattern(configured);
  }

  /** Adds a secret for the life of the process. */
  add(value: string): void {
    this.#configured = [...this.#configured, value];
    this.#pattern = buildPattern([...this.#configured, ...this.#learned]);
  }

  /** Masks another secret from now on, and returns it. */
  readonly learn = (value: string): string => {
    if (!this.#learned.includes(value)) {
      this.#learned = [...this.#learned, value].slice(-MAX_LEARNED);
      this.#pattern = buildPattern([...this.#configured, ...this.#learned]);
    }
    return value;
  };

  readonly hide = (text: string): string => {
    return this.#pattern === undefined ? text : text.replace(this.#pattern, hideLines);
  };
}

function hideLines(secret: string): string {
  return secret.replaceAll(/[^\r\n]+/g, OWN_SECRET_MASK);
}

/** Longest first, so that nothing remains of a secret that contains another. */
function buildPattern(values: readonly string[]): RegExp | undefined {
  const encodings = [...new Set(values.flatMap(listEncodings))].sort((a, b) => b.length - a.length);
  return encodings.length === 0 ? undefined : new RegExp(encodings.map(RegExp.escape).join('|'), 'g');
}

/**
 * Returns the encodings of a secret: plain, in a URL, in JSON and in base64, and each of its lines, because texts are
 * wrapped and joined.
 */
export function listEncodings(value: string): string[] {
  const trimmed = value.trim();
  if (trimmed.length < MIN_CHARS) return [];
  const lines = trimmed.split(/\s*\n\s*/).flatMap((line) => [line, extractValue(line)]);
  // All keys have the same first and last line, by which those of others are recognised.
  const parts = lines.filter(
    (line) => line.length >= MIN_LINE_CHARS && line !== trimmed && !/^-----(?:BEGIN|END) [A-Z0-9 ]+-----$/.test(line),
  );
  return [
    value,
    trimmed,
    encodeURIComponent(trimmed),
    JSON.stringify(trimmed).slice(1, -1),
    ...base64Fragments(trimmed),
    ...parts,
  ].filter(({ length }) => length >= MIN_CHARS);
}

/** Returns the value of a line such as `API_KEY="…"`. */
function extractValue(line: string): string {
  return line.replace(/^(?:export )?\w{1,100} ?= ?/, '').replace(/^(["'])(.*)\1$/, '$2');
}

/** Returns, for each of the three alignments in base64, the part that does not depend on neighbouring bytes. */
function base64Fragments(value: string): string[] {
  return [0, 1, 2].flatMap((padding) => {
    const bytes = Buffer.from(' '.repeat(padding) + value);
    const stable = bytes.toString('base64').slice(padding === 0 ? 0 : 4, Math.floor(bytes.length / 3) * 4);
    return stable.length < MIN_CHARS ? [] : [stable, stable.replaceAll('+', '-').replaceAll('/', '_')];
  });
}
