import { chmodSync, globSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import packageJson from '../../../package.json' with { type: 'json' };
import { condaPrefix } from '../../rigs/conda.ts';
import { runProgram } from '../../shared/run-program.ts';
import { cachedImage } from './cached-image.ts';
import { CERTIFICATES } from './certificates.ts';
import { gatherLibraries } from './gather-program.ts';
import { gatherShell, SHELL_PACKAGES } from './gather-shell.ts';
import { listPackageVersions, writeInventory } from './inventory.ts';

/** Same name as in `jobs.editor.image`. */
export const EDITOR_IMAGE = `mindmesh-editor:${packageJson.version}`;

const EDITOR = '/opt/editor';
/** conda-forge's build looks for CA certificates under its original install prefix. */
const COMMAND = `#!/bin/sh
export SSL_CERT_FILE="\${SSL_CERT_FILE:-${CERTIFICATES}}"
exec ${EDITOR}/bin/node ${EDITOR}/share/code-server/out/node/entry.js "$@"
`;

/** Returns the docker archive of an image with conda-forge's code-server and its Node, a shell and git. */
export async function editorImage(name = EDITOR_IMAGE): Promise<string> {
  const prefix = await condaPrefix('code-server', { 'code-server': '4.114.0' });
  const fill = (root: string): void => {
    const [editor, bin] = [join(root, EDITOR), join(root, 'usr/local/bin')];
    gatherShell(root);
    for (const folder of [dirname(editor), bin]) mkdirSync(folder, { recursive: true });
    runProgram('cp', ['--archive', '--link', prefix, editor]);
    for (const program of ['bin/node', ...globSync('**/build/Release/*.node', { cwd: editor })])
      gatherLibraries(root, join(editor, program));
    symlinkSync(`../../..${EDITOR}/bin/node`, join(bin, 'node'));
    writeFileSync(join(bin, 'code-server'), COMMAND);
    chmodSync(join(bin, 'code-server'), 0o755);
    writeInventory(root);
  };
  const inputs = [prefix, listPackageVersions(), ...SHELL_PACKAGES];
  const entrypoint = ['/usr/local/bin/code-server'];
  // Its Node finds libraries relative to itself. The check has no /proc, from which the loader would read that place.
  const startCheck = ['env', `LD_ORIGIN_PATH=${EDITOR}/bin`, ...entrypoint, '--version'];
  return cachedImage({ name, entrypoint, startCheck }, inputs, fill, 'code-server-image');
}
