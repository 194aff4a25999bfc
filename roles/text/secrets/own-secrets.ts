/** Shorter values occur in unrelated texts. */
const LEAST_CHARS = 6;
/** Shortest line of a secret that is masked on its own: a shorter one may be a word of a comment. */
const LEAST_LINE_CHARS = 12;
/** Most tokens created at run time that are kept. The oldest leave first: they live for an hour. */
const MOST_LEARNED = 50;

export const HIDDEN = '[a secret of this node]';

/** The secrets of this node, configured or created since its start. They are found by their value, in any encoding. */
export class OwnSecrets {
  #given: readonly string[];
  #learned: readonly string[] = [];
  #spellings: RegExp | undefined;

  constructor(given: readonly string[] = []) {
    this.#given = given;
    this.#spellings = anyOf(given);
  }

  /** Adds a secret for the life of the process. */
  add(value: string): void {
    this.#given = [...this.#given, value];
    this.#spellings = anyOf([...this.#given, ...this.#learned]);
  }

  /** Hides another secret from now on, and returns it. */
  readonly learn = (value: string): string => {
    if (!this.#learned.includes(value)) {
      this.#learned = [...this.#learned, value].slice(-MOST_LEARNED);
      this.#spellings = anyOf([...this.#given, ...this.#learned]);
    }
    return value;
  };

  readonly hide = (text: string): string => {
    return this.#spellings === undefined ? text : text.replace(this.#spellings, hideLines);
  };
}

function hideLines(secret: string): string {
  return secret.replaceAll(/[^\r\n]+/g, HIDDEN);
}

/** Longest first, so that nothing remains of a secret that contains another. */
function anyOf(values: readonly string[]): RegExp | undefined {
  const spellings = [...new Set(values.flatMap(spellingsOf))].sort((a, b) => b.length - a.length);
  return spellings.length === 0 ? undefined : new RegExp(spellings.map(RegExp.escape).join('|'), 'g');
}

/**
 * Returns the forms of a secret: plain, in a URL, in JSON and in base64, and each of its lines, because texts are
 * wrapped and joined.
 */
function spellingsOf(value: string): string[] {
  const whole = value.trim();
  if (whole.length < LEAST_CHARS) return [];
  const lines = whole.split(/\s*\n\s*/).flatMap((line) => [line, valueIn(line)]);
  // All keys have the same first and last line, by which those of others are recognised.
  const parts = lines.filter(
    (line) => line.length >= LEAST_LINE_CHARS && line !== whole && !/^-----(?:BEGIN|END) [A-Z0-9 ]+-----$/.test(line),
  );
  return [
    value,
    whole,
    encodeURIComponent(whole),
    JSON.stringify(whole).slice(1, -1),
    ...inBase64(whole),
    ...parts,
  ].filter(({ length }) => length >= LEAST_CHARS);
}

/** Returns the value of a line such as `API_KEY="…"`. */
function valueIn(line: string): string {
  return line.replace(/^(?:export )?\w{1,100} ?= ?/, '').replace(/^(["'])(.*)\1$/, '$2');
}

/** Returns, for each of the three alignments in base64, the part that does not depend on neighbouring bytes. */
function inBase64(value: string): string[] {
  return [0, 1, 2].flatMap((before) => {
    const bytes = Buffer.from(' '.repeat(before) + value);
    const known = bytes.toString('base64').slice(before === 0 ? 0 : 4, Math.floor(bytes.length / 3) * 4);
    return known.length < LEAST_CHARS ? [] : [known, known.replaceAll('+', '-').replaceAll('/', '_')];
  });
}
