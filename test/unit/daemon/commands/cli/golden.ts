import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { assertGoldenText } from '../../../../support/golden.ts';

const FOLDER = resolve(import.meta.dirname, '../../../../golden/cli');

/** Holds a text to its file; `UPDATE=1` renews the file, and the diff shows what changed. */
export function assertGolden(name: string, text: string): void {
  assertGoldenText(`cli/${name}`, text);
}

/** Like `assertGolden`, but without a text the file must not exist. */
export function assertOptionalGolden(name: string, text: string | undefined): void {
  const file = join(FOLDER, name);
  if (text !== undefined) assertGolden(name, text);
  else if (process.env.UPDATE === '1') rmSync(file, { force: true });
  else assert.ok(!existsSync(file), `${name} is no longer produced; UPDATE=1 removes it`);
}
