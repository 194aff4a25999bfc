import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { TestCounts } from './runner-summaries.ts';

/** https://pkg.go.dev/cmd/test2json#hdr-Output_Format */
const EventSchema = z.object({
  Action: z.string(),
  Package: z.string().optional(),
  Test: z.string().optional(),
  Output: z.string().optional(),
});

export interface GoOutput {
  /** Undefined if no package was built and run. */
  readonly counts: TestCounts | undefined;
  /** Output as `go test` prints it without `-json`, which omits that of passing tests. */
  readonly text: string;
}

const KIND_BY_ACTION = { pass: 'passed', fail: 'failed', skip: 'skipped' } as const;

/**
 * Parses the output of `go test -json`; undefined for any other output. Subtests count as part of their test, unless
 * they are skipped: their test then still passes.
 */
export function parseGoOutput(output: string): GoOutput | undefined {
  const results = new Map<string, keyof TestCounts>();
  const chunks: { readonly key: string; readonly text: string }[] = [];
  const empty = new Set<string>();
  let hasEvents = false;
  for (const line of output.split('\n')) {
    const event = parseEvent(line);
    if (event === undefined) {
      if (line !== '') chunks.push({ key: '', text: `${line}\n` });
      continue;
    }
    hasEvents = true;
    const { Action: action, Package: name = '', Test: test, Output: text } = event;
    const key = test === undefined ? '' : `${name} ${test.split('/')[0]}`;
    if (text !== undefined) chunks.push({ key, text });
    // The package has no tests, whatever else its binary printed.
    if (test === undefined && text?.trimEnd().endsWith('[no tests to run]') === true) empty.add(name);
    if (test !== undefined && isTerminalAction(action) && (action === 'skip' || !test.includes('/')))
      results.set(`${name} ${test}`, KIND_BY_ACTION[action]);
  }
  if (!hasEvents) return undefined;
  const counted = [...results].filter(([key]) => !empty.has(key.split(' ')[0] ?? '')).map(([, kind]) => kind);
  const count = (kind: keyof TestCounts) => counted.filter((each) => each === kind).length;
  return {
    counts: { passed: count('passed'), failed: count('failed'), skipped: count('skipped') },
    text: chunks
      .filter(({ key, text }) => results.get(key) !== 'passed' && !text.startsWith('=== RUN'))
      .map(({ text }) => text)
      .join(''),
  };
}

/** Replaces the events of `go test -json` in a log with what `go test -v` prints. */
export function decodeGoEvents(log: string): string {
  let current: string | undefined;
  return log.replaceAll(/^\{".*\n?/gm, (line) => {
    const { Package: name, Test: test, Output: text = '' } = parseEvent(line) ?? {};
    if (name === undefined) return text || line;
    if (text === '') return '';
    const isResumed = test !== undefined && test !== current && !/^ *(?:===|---) /.test(text);
    current = test;
    return isResumed ? `=== NAME  ${test}\n${text}` : text;
  });
}

function isTerminalAction(action: string): action is keyof typeof KIND_BY_ACTION {
  return Object.hasOwn(KIND_BY_ACTION, action);
}

function parseEvent(line: string): z.infer<typeof EventSchema> | undefined {
  return line.startsWith('{"') ? EventSchema.safeParse(parseJson(line)).data : undefined;
}
