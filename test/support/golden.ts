import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Compares a value with `test/golden/<name>.json`; with `UPDATE=1` in the environment, writes it instead. */
export function assertGolden(name: string, value: unknown): void {
  const file = join(import.meta.dirname, '../golden', `${name}.json`);
  if (process.env.UPDATE === '1') {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
  }
  // Converts both through JSON, so that absent and undefined fields are equal.
  assert.deepEqual(
    JSON.parse(JSON.stringify(value)),
    JSON.parse(readFileSync(file, 'utf8')),
    `UPDATE=1 renews ${file}`,
  );
}

/** Like `assertGolden`, for the text of `test/golden/<path>`. */
export function assertGoldenText(path: string, text: string): void {
  const file = join(import.meta.dirname, '../golden', path);
  if (process.env.UPDATE === '1') writeFileSync(file, text);
  assert.equal(text, readFileSync(file, 'utf8'), `UPDATE=1 renews ${file}`);
}
