import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export function readPage(page: string): string {
  return readFileSync(join(import.meta.dirname, '../..', page), 'utf8');
}

/** Returns the fenced blocks of a language, without the indentation of a list that they stand in. */
export function blocksOf(text: string, language: string): string[] {
  const blocks = text.matchAll(new RegExp(`^( *)\`\`\`${language}\n(.*?)^ *\`\`\`$`, 'gms'));
  return [...blocks].map(([, indent = '', block = '']) => block.replaceAll(new RegExp(`^${indent}`, 'gm'), ''));
}

/** Returns the text from a heading of the manual to the next one. */
export function readSection(page: string, heading: string): string {
  return (
    `\n${readPage(page)}`.split(/\n(?=##+ )/).find((each) => each.trimStart().startsWith(`${heading}\n`)) ??
    assert.fail(`${page} lacks ${heading}`)
  );
}

/** Returns the YAML examples and the `mindmesh` commands between a heading of the manual and the next one. */
export function readExamples(page: string, heading: string): { yaml: string[]; commands: string[] } {
  const section = readSection(page, heading);
  const commands = blocksOf(section, 'sh').flatMap(
    (block) => block.match(/(?<=^(?:runuser .* -- )?)mindmesh .+/gm) ?? [],
  );
  return { yaml: blocksOf(section, 'yaml'), commands };
}

export type Tutorial = ReturnType<typeof openTutorial>;

/**
 * Hands out the blocks of a tutorial, and remembers which of them the journey took.
 * @param without heading of a section that another journey executes
 */
export function openTutorial(name: string, { without }: { readonly without?: string } = {}) {
  const page = `docs/tutorials/${name}.md`;
  const text = without === undefined ? readPage(page) : readPage(page).replace(readSection(page, without), '');
  const unused = [...blocksOf(text, 'sh'), ...blocksOf(text, 'yaml')];
  return {
    /** Returns the first unused block of commands or YAML that contains `part`. */
    take(part: string): string {
      const at = unused.findIndex((block) => block.includes(part));
      assert.ok(at >= 0, `the tutorial has no further block with ${part}`);
      return unused.splice(at, 1).join('').trimEnd();
    },
    assertAllTaken: () => assert.deepEqual(unused, []),
  };
}

/** Replaces the placeholders of an example. Each must occur, so that no changed path or address is used as it is. */
export function fillIn(example: string | undefined, values: Readonly<Record<string, string>>): string {
  return Object.entries(values).reduce((text, [placeholder, value]) => {
    assert.ok(text.includes(placeholder), `${placeholder} is not in ${text}`);
    return text.replaceAll(placeholder, () => value);
  }, example ?? assert.fail('the manual lacks this example'));
}
