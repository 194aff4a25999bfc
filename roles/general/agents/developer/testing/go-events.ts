import * as z from 'zod';
import type { Counts } from './closing-lines.ts';

/** https://pkg.go.dev/cmd/test2json#hdr-Output_Format */
const EventSchema = z.object({
  Action: z.string(),
  Package: z.string().optional(),
  Test: z.string().optional(),
  Output: z.string().optional(),
});

export interface GoOutput {
  /** Undefined if no package was built and run. */
  readonly counts: Counts | undefined;
  /** Output as `go test` prints it without `-json`, which omits that of passing tests. */
  readonly text: string;
}

const KINDS = { pass: 'passed', fail: 'failed', skip: 'skipped' } as const;

/** Parses the output of `go test -json`; undefined for any other output. Subtests count as part of their test. */
export function goOutput(output: string): GoOutput | undefined {
  const ends = new Map<string, keyof Counts>();
  const said: { readonly key: string; readonly text: string }[] = [];
  const empty = new Set<string>();
  let hasEvents = false;
  for (const line of output.split('\n')) {
    const event = eventIn(line);
    if (event === undefined) {
      if (line !== '') said.push({ key: '', text: `${line}\n` });
      continue;
    }
    hasEvents = true;
    const { Action: action, Package: name = '', Test: test, Output: text } = event;
    const key = test === undefined ? '' : `${name} ${test.split('/')[0]}`;
    if (text !== undefined) said.push({ key, text });
    // The package has no tests, whatever else its binary printed.
    if (test === undefined && text?.trimEnd().endsWith('[no tests to run]') === true) empty.add(name);
    if (test !== undefined && !test.includes('/') && isEnd(action)) ends.set(key, KINDS[action]);
  }
  if (!hasEvents) return undefined;
  const counted = [...ends].filter(([key]) => !empty.has(key.split(' ')[0] ?? '')).map(([, kind]) => kind);
  const count = (kind: keyof Counts) => counted.filter((each) => each === kind).length;
  return {
    counts: { passed: count('passed'), failed: count('failed'), skipped: count('skipped') },
    text: said
      .filter(({ key, text }) => ends.get(key) !== 'passed' && !text.startsWith('=== RUN'))
      .map(({ text }) => text)
      .join(''),
  };
}

function isEnd(action: string): action is keyof typeof KINDS {
  return Object.hasOwn(KINDS, action);
}

function eventIn(line: string): z.infer<typeof EventSchema> | undefined {
  if (!line.startsWith('{"')) return undefined;
  try {
    return EventSchema.safeParse(JSON.parse(line)).data;
  } catch {
    return undefined;
  }
}
