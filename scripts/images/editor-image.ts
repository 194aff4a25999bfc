import { chmodSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import packageJson from '../../package.json' with { type: 'json' };
import { installEditor } from '../editor/install.ts';
import { runProgram } from '../run-program.ts';
import { cachedImage } from './cached-image.ts';
import { gatherLibraries } from './gather-program.ts';
import { gatherShell, SHELL_PACKAGES } from './gather-shell.ts';
import { listPackageVersions, writeInventory } from './inventory.ts';

/** Same name as in `jobs.editor.image`. */
export const EDITOR_IMAGE = `mindmesh-editor:${packageJson.version}`;

const EDITOR = '/opt/editor';
const ENTRY = `${EDITOR}/node_modules/code-server/out/node/entry.js`;

/** Returns the docker archive of an image with code-server, a shell and git. */
export async function editorImage(name = EDITOR_IMAGE): Promise<string> {
  const { node, editor } = await installEditor();
  const fill = (root: string): void => {
    gatherShell(root, node);
    mkdirSync(dirname(join(root, EDITOR)), { recursive: true });
    runProgram('cp', ['--archive', '--link', editor, join(root, EDITOR)]);
    for (const module of globSync('**/build/Release/*.node', { cwd: editor }))
      gatherLibraries(root, join(editor, module));
    const command = join(root, 'usr/local/bin/code-server');
    writeFileSync(command, `#!/bin/sh\nexec /usr/local/bin/node ${ENTRY} "$@"\n`);
    chmodSync(command, 0o755);
    writeInventory(root);
  };
  const inputs = [editor, listPackageVersions(), ...SHELL_PACKAGES];
  return cachedImage({ name, entrypoint: ['/usr/local/bin/code-server'] }, inputs, fill, 'code-server-image');
}
