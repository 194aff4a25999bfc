import { isBuiltin } from 'node:module';
import { basename, relative } from 'node:path';
import type { Plugin } from 'rolldown';

export function threadName(file: string): string {
  return basename(file, '.ts');
}

/**
 * Maps `import.meta` so that bundled files find their neighbours as in the repository: `../../../../templates` of
 * daemon/adapters/templates/templates.ts leads to templates/ in both. Only entry points of threads exist there as JavaScript.
 */
export function keepSourcePaths(root: string, entry: string, threads: readonly string[]): Plugin {
  const handler = (source: string, path: string) => {
    const file = `require('node:path').join(__dirname, '..', ${JSON.stringify(relative(root, path).replaceAll('\\', '/'))})`;
    const code = threads
      .reduce((text, thread) => text.replaceAll(`'./${basename(thread)}'`, `'./${threadName(thread)}.js'`), source)
      .replaceAll('import.meta.main', String(path === entry))
      .replaceAll('import.meta.url', `require('node:url').pathToFileURL(${file}).href`)
      .replaceAll('import.meta.filename', file)
      .replaceAll('import.meta.dirname', `require('node:path').dirname(${file})`)
      // Nothing is installed beside the bundle.
      .replaceAll('import.meta.resolve(', 'String(')
      // See loader.ts.
      .replaceAll('await import(pathToFileURL(', 'await __import(pathToFileURL(');
    return { code };
  };
  const filter = { id: { include: /\.ts$/, exclude: /node_modules/ }, code: /import\.meta|pathToFileURL/ };
  return { name: 'keep-source-paths', transform: { filter, handler } };
}

/** The bundler leaves unresolved imports to Node, which would find no packages next to the bundle. */
export const rejectExternals: Plugin = {
  name: 'refuse-externals',
  buildEnd(error) {
    if (error) return;
    const external = [...this.getModuleIds()].filter((id) => this.getModuleInfo(id)?.code === null && !isBuiltin(id));
    if (external.length > 0) this.error(`the bundle would still need ${external.join(', ')}`);
  },
};

/** The loader reads chunks as Latin-1. The minifier escapes other characters, but cannot do so in a tagged template. */
export const requireAscii: Plugin = {
  name: 'require-ascii',
  generateBundle(_options, files) {
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk') continue;
      const [found] = /[^\p{ASCII}].{0,40}/u.exec(file.code.replaceAll(/^\/\*!.*?\*\//gms, '')) ?? [];
      if (found !== undefined) this.error(`${file.fileName} has code that is not ASCII: ${found}`);
    }
  },
};
