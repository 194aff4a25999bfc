import { posix } from 'node:path';
import { listAncestors } from '#lib/repository-paths.ts';
import { parseXml, selectTexts, type Xml } from '#lib/xml.ts';
import type { Project } from '../ecosystem.ts';
import { type Pin, parseVersion } from '../pins.ts';

/** Not those in profiles, which often apply only to certain JDKs. */
const VERSION_PATHS = [
  ...['release', 'source', 'target'].map((name) => `properties/maven.compiler.${name}`),
  'properties/java.version',
  ...['build', 'build/pluginManagement'].flatMap((parent) => [
    `${parent}/plugins/plugin/configuration/release`,
    `${parent}/plugins/plugin/executions/execution/configuration/release`,
  ]),
];
/** Properties may refer to one another in a circle. */
const MAX_REFERENCES = 10;

/** Returns the Java release that the POM of a directory, or else one of its parents, compiles for. */
export function findPomVersion(project: Project, folder: string): Pin | undefined {
  const poms = readPoms(project, folder);
  const roots = [...poms.values()];
  for (const [path, root] of poms) {
    for (const text of VERSION_PATHS.flatMap((each) => selectTexts(root, each))) {
      const version = parseVersion(resolveProperties(text, roots));
      if (version !== undefined) return { version, path };
    }
  }
  return undefined;
}

/** Returns the POMs by their path, the nearest first. A parent may also be beside its module. */
function readPoms(project: Project, folder: string): Map<string, Xml> {
  const poms = new Map<string, Xml>();
  const read = (path: string) => poms.getOrInsertComputed(path, () => parseXml(project.text(path)).root);
  for (const each of listAncestors(folder)) {
    const [parent] = selectTexts(read(posix.join(each, 'pom.xml')), 'parent/relativePath');
    if (parent) read(posix.join(each, parent, parent.endsWith('.xml') ? '' : 'pom.xml'));
  }
  return poms;
}

/** As in Maven, the property of a module overrides that of its parent. */
function resolveProperties(text: string, roots: readonly Xml[]): string {
  const lookUp = (name: string) => roots.flatMap((root) => selectTexts(root, `properties/${name}`))[0];
  let resolved = text;
  for (let count = 0; count < MAX_REFERENCES; count += 1)
    resolved = resolved.replace(/\$\{([\w.-]+)\}/, (reference, name: string) => lookUp(name) ?? reference);
  return resolved;
}
