import { spawnSync } from 'node:child_process';
import { copyFile } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { withUsage } from '../../shared/with-usage.ts';
import { findCommit } from '../bundle/commit.ts';
import { AGENT_IMAGE, agentImage } from './agent-image.ts';
import { DAEMON_IMAGE, daemonImage } from './daemon-image.ts';
import { EDITOR_IMAGE, editorImage } from './editor-image.ts';
import { formatReference, parseReference, pushImage } from './push-image.ts';

const EXAMPLE = `registry.example.org/${DAEMON_IMAGE}`;
const USAGE = `npm run image -- [daemon|agent|editor] --push REGISTRY/NAME:TAG
npm run image -- [daemon|agent|editor] [--name NAME:TAG] [--out FILE.tar]

Builds images for this machine's architecture from its Debian packages and a pinned Node, without a container engine.
  daemon   ${DAEMON_IMAGE}, the nodes of the mesh
  agent    ${AGENT_IMAGE}, in which coding agents work: Claude Code, pi and a file server, as their makers publish them
  editor   ${EDITOR_IMAGE}, the editor for those agents (jobs.editor): code-server from conda-forge

--push pushes NAME:TAG and NAME-agent:TAG with skopeo. \`editor\` adds NAME-editor:TAG; \`daemon\` or \`agent\` pushes only that one.
  skopeo login registry.example.org
  npm run image -- --push ${EXAMPLE}

Without --push, one image (default: daemon) is written as a docker archive:
  kind load image-archive mindmesh-image.tar · docker load -i mindmesh-image.tar · ctr -n k8s.io images import mindmesh-image.tar
`;

type ImageKind = 'daemon' | 'agent' | 'editor';

interface ImageRecipe {
  readonly name: string;
  /** Follows the name of the nodes' image; the installer and the chart derive the same names. */
  readonly suffix: string;
  /** Returns the path of the docker archive. */
  build(name: string): Promise<string>;
}

const IMAGES: Readonly<Record<ImageKind, ImageRecipe>> = {
  daemon: { name: DAEMON_IMAGE, suffix: '', build: (name) => daemonImage(name, findCommit()) },
  agent: { name: AGENT_IMAGE, suffix: '-agent', build: agentImage },
  editor: { name: EDITOR_IMAGE, suffix: '-editor', build: editorImage },
};
const PUSHED_BY_DEFAULT: readonly ImageKind[] = ['daemon', 'agent'];

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    options: { name: { type: 'string' }, out: { type: 'string' }, push: { type: 'string' } },
    allowPositionals: true,
  });
  const [kind, ...rest] = positionals;
  if (rest.length > 0 || (kind !== undefined && !isImageKind(kind))) {
    return refuse('specify at most one of daemon, agent and editor');
  }
  if (!isInstalled('dpkg-query'))
    return fail(
      'this command requires Debian or Ubuntu. On other systems, use `docker build .` (docs/releases.md#images)',
    );
  if (values.push === undefined) return writeArchive(kind ?? 'daemon', values.name, values.out);
  if (values.name !== undefined || values.out !== undefined) {
    return refuse('--push cannot be combined with --name or --out');
  }
  if (kind === undefined) return push(PUSHED_BY_DEFAULT, values.push);
  return push(kind === 'editor' ? [...PUSHED_BY_DEFAULT, kind] : [kind], values.push);
}

async function writeArchive(
  kind: ImageKind,
  name: string = IMAGES[kind].name,
  out: string = `mindmesh${IMAGES[kind].suffix}-image.tar`,
): Promise<number> {
  await copyFile(await build(kind, name), out);
  console.log(`image: ${name} is in ${out}`);
  return 0;
}

async function push(kinds: readonly ImageKind[], reference: string): Promise<number> {
  const base = parseReference(reference);
  if (base === undefined) return refuse(`--push needs a registry, a lower-case name and a tag, such as ${EXAMPLE}`);
  if (!isInstalled('skopeo')) return fail('--push needs skopeo: sudo apt-get install skopeo');
  for (const kind of kinds) {
    const { name, suffix } = IMAGES[kind];
    const target = { ...base, repository: base.repository + suffix };
    // A registry ignores the name inside the archive, so one cached build serves every target.
    const archive = await build(kind, name);
    console.error(`image: pushing ${formatReference(target)}`);
    const failure = pushImage(archive, target);
    if (failure !== undefined) return fail(failure);
    console.log(`image: pushed ${formatReference(target)}`);
  }
  return 0;
}

function build(kind: ImageKind, name: string): Promise<string> {
  console.error(`image: building the ${kind} image; the first time can take minutes`);
  return IMAGES[kind].build(name);
}

function isImageKind(text: string): text is ImageKind {
  return Object.hasOwn(IMAGES, text);
}

function isInstalled(program: string): boolean {
  return spawnSync(program, ['--version']).status === 0;
}

function refuse(problem: string): number {
  process.stderr.write(`image: ${problem}\n\n${USAGE}`);
  return 2;
}

function fail(problem: string): number {
  console.error(`image: ${problem}`);
  return 1;
}

process.exitCode = await withUsage(USAGE, main);
