// Shared by the installation and the narrowed test command, which must agree on a file's module.

export type JavaBuild = 'maven' | 'gradle';

const BUILD_FILES: Readonly<Record<JavaBuild, readonly string[]>> = {
  maven: ['pom.xml'],
  gradle: ['build.gradle', 'build.gradle.kts'],
};

/**
 * Returns the directory of the module that contains a file, relative to the root of the build. The root is the empty
 * string.
 * @param path relative to the root of the build, as are those that `has` gets
 */
export function findJavaModule(build: JavaBuild, path: string, has: (path: string) => boolean): string {
  const parts = path.split('/').slice(0, -1);
  const sources = parts.findIndex(
    (name, at) => name === 'src' && /^(?:java|kotlin|groovy|scala)$/.test(parts[at + 2] ?? ''),
  );
  // A Gradle project needs no build file of its own.
  if (build === 'gradle' && sources !== -1) return parts.slice(0, sources).join('/');
  for (let depth = sources === -1 ? parts.length : sources; depth > 0; depth -= 1) {
    const folder = parts.slice(0, depth).join('/');
    if (BUILD_FILES[build].some((name) => has(`${folder}/${name}`))) return folder;
  }
  return '';
}

/** Returns the arguments that restrict a `test` to one module. Gradle gets a directory, because projects can be renamed. */
export function selectJavaModule(build: JavaBuild, module: string): string[] {
  if (module === '') return [];
  return build === 'maven' ? ['-pl', module, '-am'] : ['-p', module];
}
