import { CARGO } from './cargo.ts';
import type { Ecosystem } from './ecosystem.ts';
import { GO } from './go.ts';
import { JAVA } from './java/java.ts';
import { JAVASCRIPT } from './javascript.ts';
import { PYTHON } from './python/python.ts';

/** Languages whose packages are installed. */
export type PackageKinds = 'all' | 'npm' | 'none';

export const ECOSYSTEMS: Readonly<Record<PackageKinds, readonly Ecosystem[]>> = {
  all: [JAVASCRIPT, PYTHON, GO, CARGO, JAVA],
  npm: [JAVASCRIPT],
  none: [],
};
/** Files whose tests need the packages of only one ecosystem. */
export const SOURCE_FILES: ReadonlyMap<Ecosystem, RegExp> = new Map([
  [JAVASCRIPT, /\.(?:[cm]?[jt]sx?|vue|svelte)$/],
  [PYTHON, /\.pyi?$/],
  [GO, /\.go$/],
  [CARGO, /\.rs$/],
  [JAVA, /\.(?:java|kt|scala|groovy)$/],
]);
const SETTINGS_FILE = /(?:^|\/)(?:gradle\.properties|\.(?:mvn|cargo)\/.+|\.\w+rc(?:\.yml)?|bunfig\.toml)$/;

/** Whether an installation sees the file even if it is excluded. Settings do not count, because they may hold tokens. */
export function isManifest(path: string): boolean {
  return ECOSYSTEMS.all.some(({ manifest }) => manifest.test(path)) && !SETTINGS_FILE.test(path);
}
