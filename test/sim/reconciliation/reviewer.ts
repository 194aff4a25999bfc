import type { ReviewerMode } from '../../../protocols/work/review-team.ts';
import { GUARD } from '../month/history.ts';

/** The generals that review every source file. */
const READERS = ['code-review', 'security', 'quality-assurance'];
/** The code reviewer requests the security general for each line of this file, whenever its prompt allows that. */
export const RISKY_PATH = 'src/price.ts';
const CHANGE = /<<<(DIFF|NEWS) (\w+)\n(.*?)\n\1 \2>>>/s;
const PLANTED = /\/\/ (FLAW|NIT) (\w+)$/;

export interface ChangedLine {
  readonly path: string;
  readonly sign: '+' | '-';
  readonly text: string;
}

/** The guard means something else in each function. */
export function withPosition(line: ChangedLine, number: number): ChangedLine {
  return line.sign === '+' && line.text === GUARD ? { ...line, text: `${GUARD} in line ${number}` } : line;
}

/** A new mode has to be read like a line. */
export function toModeLine(path: string, mode: string): ChangedLine {
  return { path, sign: '+', text: `mode ${mode}` };
}

export const nit = (name: string): string => `export const ${name} = 1; // NIT ${name}\n`;

/** Returns the name of the serious flaw that a line adds. */
export function findFlaw({ sign, text }: ChangedLine): string | undefined {
  const [, kind, name] = PLANTED.exec(text) ?? [];
  return sign === '+' && kind === 'FLAW' ? name : undefined;
}

/** Returns the name of the serious flaw that a text of the mesh reports first. */
export function findReportedFlaw(text: string): string | undefined {
  return /\bFlaw (\w+)/.exec(text)?.[1];
}

/** A faultless model, which remembers the lines that each general was shown for each pull request. */
export class Reviewer {
  readonly #shown = new Set<string>();
  /** The lines for which the code reviewer has requested the security general. */
  readonly #referred = new Set<string>();
  readonly #readers: readonly string[];
  readonly #remark: (number: number) => string;

  /** @param remark returns a text that the model adds to its answers about a pull request */
  constructor(remark: (number: number) => string, mode: ReviewerMode = 'all') {
    this.#readers = mode === 'one' ? ['code-review'] : READERS;
    this.#remark = remark;
  }

  hasRead(number: number, line: ChangedLine): boolean {
    const specialists = this.#referred.has(toKey(number, 'security', line)) ? ['security'] : [];
    return [...this.#readers, ...specialists].every((general) => this.#shown.has(toKey(number, general, line)));
  }

  get hasRequested(): boolean {
    return this.#referred.size > 0;
  }

  answer(prompt: string): object {
    const toCheck = parseFenced<{ id: string }>('FINDINGS', prompt);
    if (toCheck.length > 0)
      return {
        verdicts: toCheck.map(({ id }) => ({ id, reason: 'It is so.', verdict: 'real-problem', isFixWrong: false })),
      };
    const number = Number(/"subject": "[^"#]+#(\d+)"/.exec(prompt)?.[1]);
    const general = /You are ([a-z-]+)-general/.exec(prompt)?.[1] ?? '';
    const [, fence, , diff = ''] = CHANGE.exec(prompt) ?? [];
    const lines = parseLines(diff);
    for (const line of lines) this.#shown.add(toKey(number, general, line));
    const mayRequest = /Request one \([^)]*security-general/.test(prompt);
    const risky = lines.filter(({ path }) => mayRequest && path === RISKY_PATH);
    for (const line of risky) this.#referred.add(toKey(number, 'security', line));
    const specialists = risky.length > 0 ? [{ general: 'security-general', reason: 'It computes prices.' }] : [];
    const remark = Number.isNaN(number) ? '' : this.#remark(number);
    const findings = lines.flatMap(({ path: where, sign, text, line }) => {
      const [, kind, name] = (sign === '+' && PLANTED.exec(text)) || [];
      const [severity, title] = kind === 'FLAW' ? ['high', `Flaw ${name}`] : ['medium', `Nit ${name}`];
      // Details that share most of their words would be merged into one remark.
      const detail = `${[...'abcdefgh'].map((letter) => `${name}${letter}`).join(' ')}.${remark}`;
      return name === undefined ? [] : [{ severity, title, detail, where, line }];
    });
    const has = (sign: string, title: string) =>
      lines.some((each) => each.sign === sign && PLANTED.exec(each.text)?.[2] === title.split(' ')[1]);
    const settled = parseFenced<{ id: string; title: string }>('OPEN', prompt)
      .filter(({ title }) => fence !== undefined && !has('+', title) && (fence === 'DIFF' || has('-', title)))
      .map(({ id }) => id);
    return {
      summary: `Read.${remark}`,
      findings,
      recommendations: [],
      confidence: 0.9,
      settled,
      labels: [],
      ...(mayRequest && { specialists }),
    };
  }
}

function toKey(number: number, general: string, { path, sign, text }: ChangedLine): string {
  return `${number} ${general} ${path} ${sign}${text}`;
}

function parseLines(diff: string): (ChangedLine & { readonly line: number })[] {
  let path = '';
  return diff.split('\n').flatMap((row) => {
    path = /^=== (\S+)/.exec(row)?.[1] ?? path;
    const mode = /^\(.*(?<!old )mode: (?:symbolic )?(executable|link)/.exec(row)?.[1];
    if (mode !== undefined) return [{ ...toModeLine(path, mode), line: 0 }];
    const [, line, sign, text = ''] = /^ *(\d*) ([+-])(.*)$/.exec(row) ?? [];
    return sign === '+' || sign === '-'
      ? [{ ...withPosition({ path, sign, text }, Number(line)), line: Number(line) }]
      : [];
  });
}

function parseFenced<T>(name: string, prompt: string): T[] {
  return JSON.parse(new RegExp(`<<<${name} \\w+\n(.*?)\n${name} \\w+>>>`, 's').exec(prompt)?.[1] ?? '[]');
}
