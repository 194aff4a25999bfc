import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import packageJson from '#package.json' with { type: 'json' };
import type { VersionView } from '#protocols/api/operator.ts';
import { COMMIT_FILE, formatBuild } from '#protocols/build.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import type { Rendering } from '../../output/rendering.ts';

export const VERSION = packageJson.version;

/** Returns the commit that the bundle was built from; undefined when running from source. */
export function readCommit(): string | undefined {
  const file = join(import.meta.dirname, '../../../../..', COMMIT_FILE);
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

export const versionRendering: Rendering<VersionView> = {
  names: ({ version }) => [version],
  table: (view, { wide }) => `mindmesh ${formatBuild(view)}${wide ? ` (Node ${view.node})` : ''}\n`,
};

export const run: CommandHandler = async (args, terminal) => {
  const commit = readCommit();
  const view = { version: VERSION, commit, node: process.version.replace(/^v/, '') };
  await print(view, versionRendering, args, terminal);
  return EXIT.ok;
};
