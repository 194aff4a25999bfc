import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { OrgNameSchema } from '#protocols/orgs/credential.ts';
import { decodeText, normalizeNewlines } from '#protocols/settings/text.ts';
import { writeFileAtomic } from '../../../../node/config/write-file.ts';
import { addComponent, DEFAULT_LAYOUT, type Layout, LayoutSchema, SHIPPED_LAYOUT, setComponents } from './layout.ts';
import { mergeTexts } from './merge-texts.ts';
import { loadOrgTemplate, type TemplateFiles } from './template.ts';

/** Copy of the template as last applied: the base of the three-way merge with the organisation's changes. */
const BASE_DIR = '.mindmesh/template';
const INFO_FILE = '.mindmesh/template.json';
const FolderInfoSchema = z.object({
  org: OrgNameSchema,
  version: z.int(),
  layout: LayoutSchema.default(SHIPPED_LAYOUT),
});
export type FolderInfo = z.output<typeof FolderInfoSchema>;

/**
 * - added, removed: by the template
 * - updated: the user had not changed the file
 * - merged: with the user's changes
 * - conflict: both changed the same lines, and both versions are in the file
 * - left: the user changed or deleted a file that the template removed, or deleted one that it changed
 */
export type FileChange = 'added' | 'updated' | 'merged' | 'conflict' | 'removed' | 'left';

export interface UpgradedFolder {
  readonly folder: string;
  readonly from: number;
  readonly to: number;
  readonly files: readonly { readonly file: string; readonly change: FileChange }[];
}

export async function isOrgFolder(folder: string): Promise<boolean> {
  return (await readTextIfExists(join(folder, INFO_FILE))) !== undefined;
}

/** Creates the folder of an organisation. Existing files are kept, so another call completes an interrupted one. */
export async function createFolder(folder: string, org: string): Promise<void> {
  if (await isOrgFolder(folder)) return;
  const { version, files } = await loadOrgTemplate(org, DEFAULT_LAYOUT);
  for (const [path, text] of files) {
    await writeFileAtomic(join(folder, BASE_DIR, path), text);
    // This is not part of the template, because an upgrade would then rename a running cluster.
    const own = (path === 'kubernetes/staging/kustomization.yaml' && addComponent(text, './cluster')) || text;
    if ((await readTextIfExists(join(folder, path))) === undefined) await writeFileAtomic(join(folder, path), own);
  }
  await writeFileAtomic(join(folder, INFO_FILE), serializeFolderInfo({ org, version, layout: DEFAULT_LAYOUT }));
}

/** @throws MeshError `not-found` if it is not an organisation's folder */
export async function readFolderInfo(folder: string): Promise<FolderInfo> {
  const { data: info } = FolderInfoSchema.safeParse(parseJson((await readTextIfExists(join(folder, INFO_FILE))) ?? ''));
  if (info !== undefined) return info;
  const fix =
    'Run the command in a directory created by `mindmesh org init ORG --folder FOLDER`, or select one with --folder.';
  throw new MeshError('not-found', { what: 'organisation folder', id: folder }, { fix });
}

/** Records a layout that changes no file of the template. */
export async function setLayout(folder: string, layout: Layout): Promise<void> {
  await writeFileAtomic(join(folder, INFO_FILE), serializeFolderInfo({ ...(await readFolderInfo(folder)), layout }));
}

/**
 * Upgrades a folder to the template of this version. Can be run again after an interruption.
 * @param newLayout merged like any other change of the template. Default: the folder keeps its layout
 * @throws MeshError `not-found` for any other folder
 */
export async function upgradeFolder(folder: string, newLayout?: Layout): Promise<UpgradedFolder> {
  const info = await readFolderInfo(folder);
  const layout = newLayout ?? info.layout;
  const { version, files } = await loadOrgTemplate(info.org, layout);
  if (newLayout !== undefined) await switchComponents(folder, newLayout);
  const before = await readBaseFiles(folder);
  const changes: UpgradedFolder['files'][number][] = [];
  for (const file of [...new Set([...before.keys(), ...files.keys()])].sort()) {
    const change = await upgradeFile(folder, file, { before: before.get(file), now: files.get(file) });
    if (change !== undefined) changes.push({ file, change });
  }
  await writeFileAtomic(join(folder, INFO_FILE), serializeFolderInfo({ ...info, version, layout }));
  return { folder, from: info.version, to: version, files: changes };
}

/** Edits the `components` line in place: merging it would conflict with whatever was added right below it. */
async function switchComponents(folder: string, layout: Layout): Promise<void> {
  for (const environment of ['staging', 'production']) {
    for (const root of [folder, join(folder, BASE_DIR)]) {
      const file = join(root, 'kubernetes', environment, 'kustomization.yaml');
      const text = (await readTextIfExists(file)) ?? '';
      const switched = withNewlinesOf(text, setComponents(normalizeNewlines(text), layout));
      // A list in another form is left to the merge.
      if (normalizeNewlines(switched) === normalizeNewlines(text)) break;
      await writeFileAtomic(file, switched);
    }
  }
}

interface TemplateVersions {
  readonly before: string | undefined;
  readonly now: string | undefined;
}

/** Writes the file before its base: after an interruption the next call repeats the merge, which is idempotent. */
async function upgradeFile(
  folder: string,
  file: string,
  { before, now }: TemplateVersions,
): Promise<FileChange | undefined> {
  if (before === now) return undefined;
  const path = join(folder, file);
  const saved = await readTextIfExists(path);
  // Editors and git on Windows add carriage returns, which must not count as changes.
  const own = saved && normalizeNewlines(saved);
  const { change, text } = decideChange(own, { before, now });
  if (text === undefined) await rm(path, { force: true });
  else if (text !== own) await writeFileAtomic(path, withNewlinesOf(saved ?? '', text));
  const base = join(folder, BASE_DIR, file);
  if (now === undefined) await rm(base, { force: true });
  else await writeFileAtomic(base, now);
  return change;
}

/** Returns the change and the new content of a file; undefined content means that the file is absent afterwards. */
function decideChange(
  own: string | undefined,
  { before, now }: TemplateVersions,
): { readonly change: FileChange; readonly text: string | undefined } {
  if (now === undefined) return own === before ? { change: 'removed', text: undefined } : { change: 'left', text: own };
  if (own === undefined) return before === undefined ? { change: 'added', text: now } : { change: 'left', text: own };
  if (own === before || own === now) return { change: 'updated', text: now };
  const { text, isConflict } = mergeTexts({ own, before: before ?? '', now });
  return { change: isConflict ? 'conflict' : 'merged', text };
}

async function readBaseFiles(folder: string): Promise<TemplateFiles> {
  const base = join(folder, BASE_DIR);
  const entries = await readdir(base, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const texts = paths.map(
    async (path) => [path.slice(base.length + 1), normalizeNewlines(decodeText(await readFile(path)))] as const,
  );
  return new Map(await Promise.all(texts));
}

function withNewlinesOf(saved: string, text: string): string {
  return saved.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text;
}

function serializeFolderInfo(info: FolderInfo): string {
  return `${JSON.stringify(info)}\n`;
}

/** Returns undefined if there is no such file. */
async function readTextIfExists(path: string): Promise<string | undefined> {
  try {
    return decodeText(await readFile(path));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw new MeshError('file-unusable', { file: path, problem: errorMessage(error) }, { cause: error });
  }
}
