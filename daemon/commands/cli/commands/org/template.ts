import { readdir, readFile } from 'node:fs/promises';
import { join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { scaffoldGeneral } from '../generals/scaffold.ts';
import { type Layout, renameNamespaces, setComponents } from './layout.ts';

/** Works in the source tree and in the bundle, because both have these directories at this relative path. */
const ROOT = fileURLToPath(new URL('../../../../..', import.meta.url));

/** Directories of deploy/ that refer to one another. */
const MANIFESTS = [
  'talos',
  'orgs',
  'tailnet',
  'gateway',
  'proxy',
  'cluster-tools',
  'staging',
  'production',
  'small',
  'volumes',
];

/** Shipped directory → its path in an organisation's folder. */
const TEMPLATE_FOLDERS: Readonly<Record<string, string>> = {
  'templates/child-template': '',
  'templates/agent-configs': '',
  'templates/github-workflows': '.github/workflows',
  ...Object.fromEntries(MANIFESTS.map((name) => [`deploy/${name}`, `kubernetes/shipped/${name}`])),
};
/** Generals whose work depends most on what they know about the organisation. */
const GENERALS = ['code-review-general', 'developer-general', 'product-owner-general'];

const CHANGELOG = 'CHANGELOG.md';

/** Files by path, with `/` as the separator. */
export type TemplateFiles = ReadonlyMap<string, string>;

export interface OrgTemplate {
  readonly version: number;
  readonly files: TemplateFiles;
}

/** Returns the files of an organisation's folder as this version would create it. */
export async function loadOrgTemplate(org: string, layout: Layout): Promise<OrgTemplate> {
  const parts = Object.entries(TEMPLATE_FOLDERS).map(([from, to]) => readFilesRecursively(join(ROOT, from), to));
  const shipped = (await Promise.all(parts))
    .flat()
    .map(([path, text]) => [path, fillPlaceholders(text, org, layout)] as const);
  const generals = GENERALS.flatMap((general) =>
    Object.entries(scaffoldGeneral(general)).map(([file, text]) => [`generals/${general}/${file}`, text] as const),
  );
  const files = new Map([...shipped, ...generals]);
  return { version: Number(/^## (\d+)/m.exec(files.get(CHANGELOG) ?? '')?.[1]), files };
}

function fillPlaceholders(text: string, org: string, layout: Layout): string {
  const { namespaces, storageClass } = layout;
  return setComponents(renameNamespaces(text, namespaces), layout)
    .replaceAll('{{org}}', org)
    .replaceAll('{{storageClass}}', storageClass ? `storageClassName: '${storageClass}'` : '# storageClassName: NAME');
}

async function readFilesRecursively(folder: string, to: string): Promise<readonly (readonly [string, string])[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  // The README of the shipped manifests links to pages that are not copied.
  const isIncluded = (path: string) => to === '' || !path.endsWith('.md');
  return Promise.all(
    paths.filter(isIncluded).map(async (path) => {
      const relativePath = path
        .slice(folder.length + 1)
        .split(sep)
        .join('/');
      // Package managers omit files named `.gitignore`.
      const name = relativePath === 'gitignore' ? '.gitignore' : relativePath;
      return [posix.join(to, name), await readFile(path, 'utf8')] as const;
    }),
  );
}
