import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { addNodes } from '../bundle/bill-of-materials.ts';
import { findCommit } from '../bundle/commit.ts';
import { BILL_OF_MATERIALS } from '../bundle/daemon.ts';
import { releasedDaemon } from '../released-daemon.ts';
import { nodeProgram } from './node-program.ts';
import type { Platform } from './platforms.ts';

const ROOT = join(import.meta.dirname, '../../..');

/** Fills a new directory with the bundle and the Node that runs it: everything that `bin/mindmesh` needs. */
export async function fillReleaseFolder(folder: string, platform: Platform): Promise<void> {
  const [entry = ''] = (await releasedDaemon(findCommit())).args;
  cpSync(dirname(entry), folder, { recursive: true });
  const addons = join(folder, 'app/prebuilds');
  for (const addon of readdirSync(addons)) {
    if (addon !== platform.addon) rmSync(join(addons, addon), { recursive: true });
  }
  const node = await nodeProgram(platform);
  cpSync(join(node, 'node'), join(folder, 'bin/node'));
  const bill = join(folder, BILL_OF_MATERIALS);
  writeFileSync(bill, addNodes(readFileSync(bill, 'utf8'), [platform.node.version]));
  mkdirSync(join(folder, 'licenses'));
  cpSync(join(node, 'LICENSE'), join(folder, 'licenses/node.txt'));
  for (const file of ['LICENSE', 'NOTICE']) cpSync(join(ROOT, file), join(folder, 'licenses', file));
}
