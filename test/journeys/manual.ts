import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the YAML examples and the `mindmesh` commands between a heading of the manual and the next one. */
export function readExamples(page: string, heading: string): { yaml: string[]; commands: string[] } {
  const text = readFileSync(join(import.meta.dirname, '../..', page), 'utf8');
  const section =
    `\n${text}`.split(/\n(?=##+ )/).find((each) => each.trimStart().startsWith(`${heading}\n`)) ??
    assert.fail(`${page} lacks ${heading}`);
  return {
    yaml: [...section.matchAll(/^( *)```yaml\n([^`]+?) *```/gm)].map(([, indent, block = '']) =>
      block.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
    ),
    commands: section.match(/(?<=^ {4,}(?:runuser .* -- )?)mindmesh .+/gm) ?? [],
  };
}

/** Replaces the placeholders of an example. Each must occur, so that no changed path or address is used as it is. */
export function fillIn(example: string | undefined, values: Readonly<Record<string, string>>): string {
  return Object.entries(values).reduce((text, [placeholder, value]) => {
    assert.ok(text.includes(placeholder), `${placeholder} is not in ${text}`);
    return text.replaceAll(placeholder, () => value);
  }, example ?? assert.fail('the manual lacks this example'));
}
