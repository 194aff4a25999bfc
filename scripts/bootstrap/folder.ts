import { cpSync, existsSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { ORG_FILES } from '../../daemon/adapters/credentials/org-files.ts';
import {
  createFolder,
  type FolderInfo,
  isOrgFolder,
  readFolderInfo,
  upgradeFolder,
} from '../../daemon/commands/cli/commands/org/folder.ts';
import { addComponent, DEFAULT_LAYOUT, type Layout } from '../../daemon/commands/cli/commands/org/layout.ts';
import { writeFileAtomic } from '../../daemon/node/config/write-file.ts';
import { runProgram } from '../shared/run-program.ts';
import { INVITE_SECRET } from './joined.ts';
import { getLive } from './kubectl.ts';
import { coreObject } from './manifest.ts';
import { type Options, overrideLayout } from './options.ts';

export interface OrgFolder extends FolderInfo {
  readonly path: string;
  /** Public root key. Empty in a cluster that joins. */
  readonly key: string;
}

const MINDMESH = join(import.meta.dirname, '../../daemon/main.ts');

/**
 * Creates the org directory if it is missing, and writes the options into it.
 * @param scratch where a dry run works on a copy
 */
export async function prepareFolder(options: Options, scratch: string): Promise<OrgFolder> {
  const before = (await isOrgFolder(options.folder)) ? (await readFolderInfo(options.folder)).layout : undefined;
  const layout = overrideLayout(before ?? DEFAULT_LAYOUT, options);
  if (before !== undefined) rejectNamespaceChange(before, layout);
  const needsCopy =
    options.isDryRun && (options.image !== undefined || options.hasClusterTools || !isDeepStrictEqual(before, layout));
  const path = needsCopy ? scratch : options.folder;
  if (needsCopy && existsSync(options.folder)) {
    cpSync(options.folder, path, { recursive: true, dereference: true, filter: (file) => !file.endsWith('/.git') });
  }
  const key = layout.joined ? await createWithoutKeys(path, options.org) : createWithKeys(path, options.org);
  if (!isDeepStrictEqual(before ?? DEFAULT_LAYOUT, layout)) {
    const { files } = await upgradeFolder(path, layout);
    const conflicts = files.filter(({ change }) => change === 'conflict').map(({ file }) => file);
    if (conflicts.length > 0)
      throw new Error(`resolve the merge conflicts in ${conflicts.join(', ')}, then run this script again`);
  }
  if (options.image !== undefined) await setImage(path, options.image);
  const kustomization = join(path, 'kubernetes', options.environment, 'kustomization.yaml');
  if (options.hasClusterTools) await addClusterTools(kustomization);
  rejectCarriageReturns(join(path, 'kubernetes'));
  if (layout.volumes) rejectDeploymentPatches(kustomization);
  return { ...(await readFolderInfo(path)), path, key };
}

/** Returns the public root key. */
function createWithKeys(path: string, org: string): string {
  return JSON.parse(runProgram(process.execPath, [MINDMESH, 'org', 'init', org, '--folder', path, '--output', 'json']))
    .key;
}

async function createWithoutKeys(path: string, org: string): Promise<''> {
  if ([ORG_FILES.root, ORG_FILES.issuer].some((file) => existsSync(join(path, 'keys', file))))
    throw new Error('the directory has the keys of the home cluster: give the cluster that joins its own --folder');
  await createFolder(path, org);
  mkdirSync(join(path, 'keys'), { recursive: true, mode: 0o700 });
  return '';
}

async function addClusterTools(file: string): Promise<void> {
  const component = '../shipped/cluster-tools';
  if (!existsSync(join(file, '..', component)))
    throw new Error('the directory is older than --cluster-tools: run `mindmesh org upgrade` in it');
  const text = addComponent(readFileSync(file, 'utf8'), component);
  if (text === undefined)
    throw new Error(`${file} has a custom list of components: add ${component}, and omit --cluster-tools`);
  await writeFileAtomic(file, text);
}

function rejectNamespaceChange({ namespaces, joined }: Layout, wanted: Layout): void {
  if (isDeepStrictEqual(namespaces, wanted.namespaces)) return;
  const anchor = joined
    ? coreObject('Secret', namespaces.agents, INVITE_SECRET)
    : coreObject('ConfigMap', namespaces.ops, 'mindmesh-org');
  if (getLive([anchor]).length === 0) return;
  throw new Error(
    `cannot change the namespaces: nodes already run in ${anchor.metadata.namespace}, and their data cannot be moved. To start over, run undo.sh first`,
  );
}

async function setImage(folder: string, image: string): Promise<void> {
  const file = join(folder, 'kubernetes/base/kustomization.yaml');
  const colon = image.lastIndexOf(':');
  const line = `images: [{ name: mindmesh, newName: ${image.slice(0, colon)}, newTag: '${image.slice(colon + 1)}' }]`;
  const text = readFileSync(file, 'utf8');
  const hasImages = /^images:/m.test(text);
  const pattern = hasImages ? /^images: \[\{ name: mindmesh,[^{}\n]*\}\]/m : /^# images: .*/m;
  if (pattern.test(text)) return writeFileAtomic(file, text.replace(pattern, line));
  if (hasImages) throw new Error(`${file} has a custom list of images: set the image there, and omit --image`);
  await writeFileAtomic(file, `${text.trimEnd()}\n${line}\n`);
}

/** Kustomize silently skips such a patch. */
function rejectCarriageReturns(dir: string): void {
  const file = globSync('*/*.yaml', { cwd: dir }).find((each) =>
    /\r[^\n\0]/.test(readFileSync(join(dir, each), 'utf8')),
  );
  if (file) throw new Error(`kubernetes/${file} has CR line endings: save it with LF`);
}

/** Kustomize ignores a patch whose target matches nothing. */
function rejectDeploymentPatches(file: string): void {
  const { patches }: { patches?: { target?: { kind?: string } }[] } = parse(readFileSync(file, 'utf8')) ?? {};
  if (!patches?.some(({ target }) => target?.kind === 'Deployment')) return;
  throw new Error(
    `${file} patches Deployments, but nodes with volumes are StatefulSets: use kind: Deployment|StatefulSet`,
  );
}
