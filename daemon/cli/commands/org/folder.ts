import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { OrgNameSchema } from '../../../../protocols/credential.ts';
import { MeshError, messageOf } from '../../../../protocols/errors.ts';
import { writeWhole } from '../../../config/write-file.ts';
import { DEFAULT_LAYOUT, type Layout, LayoutSchema, SHIPPED_LAYOUT, setComponents } from './layout.ts';
import { mergeTexts } from './merge-texts.ts';
import { type Files, orgTemplate } from './template.ts';

/** What the template gave each file, so that the next version can be merged with changes of the organisation. */
const BASE = '.mindmesh/template';
const ABOUT = '.mindmesh/template.json';
const AboutSchema = z.object({ org: OrgNameSchema, version: z.int(), layout: LayoutSchema.default(SHIPPED_LAYOUT) });
export type FolderInfo = z.output<typeof AboutSchema>;

/**
 * - added, removed: by the template
 * - updated: it had no changes of yours
 * - merged: with your changes
 * - conflict: both changed the same lines, and both versions are in the file
 * - left: you deleted or changed what the template no longer has, or deleted what it changed
 */
export type FileChange = 'added' | 'updated' | 'merged' | 'conflict' | 'removed' | 'left';

export interface UpgradedFolder {
  readonly folder: string;
  readonly from: number;
  readonly to: number;
  readonly files: readonly { readonly file: string; readonly change: FileChange }[];
}

export async function isOrgFolder(folder: string): Promise<boolean> {
  return (await textOf(join(folder, ABOUT))) !== undefined;
}

/** Creates the folder of an organisation. Files that are there are kept, so another call completes an interrupted one. */
export async function createFolder(folder: string, org: string): Promise<void> {
  if (await isOrgFolder(folder)) return;
  const { version, files } = await orgTemplate(org, DEFAULT_LAYOUT);
  for (const [path, text] of files) {
    await writeWhole(join(folder, BASE, path), text);
    if ((await textOf(join(folder, path))) === undefined) await writeWhole(join(folder, path), text);
  }
  await writeWhole(join(folder, ABOUT), aboutOf({ org, version, layout: DEFAULT_LAYOUT }));
}

/** @throws MeshError `not-found` for a folder that is not that of an organisation */
export async function readFolderInfo(folder: string): Promise<FolderInfo> {
  const { data: about } = AboutSchema.safeParse(jsonOf(await textOf(join(folder, ABOUT))));
  if (about !== undefined) return about;
  const fix = 'Call it in a folder that `mindmesh org init ORG --folder FOLDER` made, or name one with --folder.';
  throw new MeshError('not-found', { what: 'folder of an organisation', id: folder }, { fix });
}

/**
 * Brings a folder up to date with the template of this build. After an interruption, another call goes on.
 * @param newLayout merged like any other change of the template. Default: the folder keeps its layout
 * @throws MeshError `not-found` for any other folder
 */
export async function upgradeFolder(folder: string, newLayout?: Layout): Promise<UpgradedFolder> {
  const about = await readFolderInfo(folder);
  const layout = newLayout ?? about.layout;
  const { version, files } = await orgTemplate(about.org, layout);
  if (newLayout !== undefined) await switchComponents(folder, newLayout);
  const before = await baseOf(folder);
  const changes: UpgradedFolder['files'][number][] = [];
  for (const file of [...new Set([...before.keys(), ...files.keys()])].sort()) {
    const change = await upgradeFile(folder, file, { before: before.get(file), now: files.get(file) });
    if (change !== undefined) changes.push({ file, change });
  }
  await writeWhole(join(folder, ABOUT), aboutOf({ ...about, version, layout }));
  return { folder, from: about.version, to: version, files: changes };
}

/** A merge of that line would conflict with whatever was written right below it. */
async function switchComponents(folder: string, layout: Layout): Promise<void> {
  for (const environment of ['staging', 'production']) {
    for (const place of [folder, join(folder, BASE)]) {
      const file = join(place, 'kubernetes', environment, 'kustomization.yaml');
      const text = (await textOf(file)) ?? '';
      const switched = setComponents(text, layout);
      // A list in another form is left to the merge.
      if (switched === text) break;
      await writeWhole(file, switched);
    }
  }
}

interface Versions {
  readonly before: string | undefined;
  readonly now: string | undefined;
}

/** Changes the file first: if this is interrupted, the next call merges the same again, which changes nothing. */
async function upgradeFile(folder: string, file: string, { before, now }: Versions): Promise<FileChange | undefined> {
  if (before === now) return undefined;
  const path = join(folder, file);
  const own = await textOf(path);
  const { change, text } = await decide(own, { before, now });
  if (text === undefined) await rm(path, { force: true });
  else if (text !== own) await writeWhole(path, text);
  const base = join(folder, BASE, file);
  if (now === undefined) await rm(base, { force: true });
  else await writeWhole(base, now);
  return change;
}

/** Returns what becomes of a file. Without a text, there is none afterwards. */
async function decide(
  own: string | undefined,
  { before, now }: Versions,
): Promise<{ readonly change: FileChange; readonly text: string | undefined }> {
  if (now === undefined) return own === before ? { change: 'removed', text: undefined } : { change: 'left', text: own };
  if (own === undefined) return before === undefined ? { change: 'added', text: now } : { change: 'left', text: own };
  if (own === before || own === now) return { change: 'updated', text: now };
  const { text, conflicts } = await mergeTexts({ own, before: before ?? '', now });
  return { change: conflicts > 0 ? 'conflict' : 'merged', text };
}

async function baseOf(folder: string): Promise<Files> {
  const base = join(folder, BASE);
  const entries = await readdir(base, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const texts = paths.map(async (path) => [path.slice(base.length + 1), await readFile(path, 'utf8')] as const);
  return new Map(await Promise.all(texts));
}

function aboutOf(about: FolderInfo): string {
  return `${JSON.stringify(about)}\n`;
}

function jsonOf(text = ''): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns undefined if there is no such file. */
async function textOf(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw new MeshError('file-unusable', { file: path, problem: messageOf(error) }, { cause: error });
  }
}
