import { readdir, readFile } from 'node:fs/promises';
import { join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { filesOfNewGeneral } from '../generals/scaffold.ts';
import { type Layout, renameNamespaces, setComponents } from './layout.ts';

/** Works in the source tree and in the bundle, because both have these folders at this relative path. */
const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));

/** Folders of deploy/ that refer to one another. */
const MANIFESTS = ['talos', 'orgs', 'tailnet', 'gateway', 'proxy', 'staging', 'production', 'small', 'volumes'];

/** Shipped folder → place in the folder of an organisation. */
const PARTS: Readonly<Record<string, string>> = {
  'templates/child-template': '',
  'templates/agent-configs': '',
  'templates/github-workflows': '.github/workflows',
  ...Object.fromEntries(MANIFESTS.map((name) => [`deploy/${name}`, `kubernetes/shipped/${name}`])),
};
/** Generals whose work depends most on what they know about the organisation. */
const GENERALS = ['code-review-general', 'developer-general', 'product-owner-general'];

const CHANGELOG = 'CHANGELOG.md';

/** Files by path, with `/` between folders. */
export type Files = ReadonlyMap<string, string>;

export interface OrgTemplate {
  readonly version: number;
  readonly files: Files;
}

/** Returns the files of an organisation's folder as this build would create it. */
export async function orgTemplate(org: string, layout: Layout): Promise<OrgTemplate> {
  const parts = Object.entries(PARTS).map(([from, to]) => filesBelow(join(ROOT, from), to));
  const shipped = (await Promise.all(parts)).flat().map(([path, text]) => [path, fillIn(text, org, layout)] as const);
  const generals = GENERALS.flatMap((general) =>
    Object.entries(filesOfNewGeneral(general)).map(([file, text]) => [`generals/${general}/${file}`, text] as const),
  );
  const files = new Map([...shipped, ...generals]);
  return { version: Number(/^## (\d+)/m.exec(files.get(CHANGELOG) ?? '')?.[1]), files };
}

function fillIn(text: string, org: string, layout: Layout): string {
  const { namespaces, storageClass } = layout;
  return setComponents(renameNamespaces(text, namespaces), layout)
    .replaceAll('{{org}}', org)
    .replaceAll('{{storageClass}}', storageClass ? `storageClassName: '${storageClass}'` : '# storageClassName: NAME');
}

async function filesBelow(folder: string, to: string): Promise<readonly (readonly [string, string])[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  // The page about the shipped manifests leads to others that are not here.
  const isTaken = (path: string) => to === '' || !path.endsWith('.md');
  return Promise.all(
    paths.filter(isTaken).map(async (path) => {
      const below = path
        .slice(folder.length + 1)
        .split(sep)
        .join('/');
      // Package managers leave out files with the real name.
      const name = below === 'gitignore' ? '.gitignore' : below;
      return [posix.join(to, name), await readFile(path, 'utf8')] as const;
    }),
  );
}
