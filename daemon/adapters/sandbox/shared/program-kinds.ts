/** Describes the installation of one toolchain. Patterns are relative to the parent of its bin directory. */
export interface ProgramKind {
  /** The first name is the interpreter or compiler. */
  readonly names: readonly [string, ...string[]];
  /** Matches a path that every installation has. It distinguishes one from a program among the user's other files. */
  readonly marker: string;
  /** Matches what the programs need besides the usual directories, such as `bin` and `lib`. */
  readonly parts?: readonly string[];
  /** A command that prints the directory of the installation, even through the shim of a version manager. */
  readonly locate?: readonly [program: string, ...args: string[]];
  /** Makes each program print its version. Default: `--version`. */
  readonly versionArg?: string;
  /** Matches a command that uses the programs without naming them. */
  readonly usedBy?: RegExp;
  /** The other programs of its bin directory belong to the language, and go into `PATH` too. */
  readonly sharesBin?: boolean;
  /** The executable file may work without an installation. */
  readonly isStandalone?: boolean;
  /** The programs start a virtual machine, so a sandbox tries them only if their installation is unknown. */
  readonly isSlow?: boolean;
}

const BUILD_TOOLS = /\b(?:c?make|ctest|ninja)\b/;

/** The toolchains that a sandbox takes from the user's shell. */
export const PROGRAM_KINDS = {
  python: {
    names: ['python3'],
    // A virtual environment does not have this package.
    marker: 'lib/python3*/venv',
    parts: ['share/{zoneinfo,terminfo}', 'ssl/{cacert,cert}.pem'],
    locate: ['python3', '-I', '-c', 'import sys; print(sys.base_prefix)'],
    usedBy: /\b(?:python|pytest)\b/,
    sharesBin: true,
  },
  go: {
    names: ['go'],
    marker: 'pkg/tool',
    parts: ['{api,misc,pkg,src,go.env,VERSION}'],
    locate: ['go', 'env', 'GOROOT'],
    versionArg: 'version',
    sharesBin: true,
  },
  rust: { names: ['rustc', 'cargo'], marker: 'lib/rustlib', locate: ['rustc', '--print', 'sysroot'], sharesBin: true },
  java: {
    names: ['java'],
    marker: '{lib/modules,jre/lib/rt.jar}',
    parts: ['{conf,jmods,jre,release}'],
    locate: ['java', '-XshowSettings:properties', '-version'],
    // Unlike `-version`, this does not reserve a heap.
    versionArg: '-fullversion',
    usedBy: /\b(?:mvnw?|gradlew?)\b/,
    sharesBin: true,
  },
  npm: {
    names: ['npm'],
    marker: 'lib/node_modules/npm',
    locate: ['node', '-p', 'path.resolve(process.execPath, "../..")'],
    sharesBin: true,
    isSlow: true,
  },
  ruby: { names: ['ruby'], marker: 'lib/ruby', locate: ['ruby', '-e', 'puts RbConfig::TOPDIR'], sharesBin: true },
  // Maven's conf/settings.xml and Gradle's init.d are not mounted, because they may hold passwords.
  maven: {
    names: ['mvn'],
    marker: 'boot/plexus-classworlds*',
    parts: ['boot', 'conf/logging'],
    locate: ['mvn', '--batch-mode', '--version'],
    isSlow: true,
  },
  gradle: { names: ['gradle'], marker: '{init.d,lib/gradle-*.jar}', isSlow: true },
  c: {
    names: ['cc', 'c++', 'cpp', 'gcc', 'g++', 'gfortran', 'clang', 'clang++'],
    marker: 'lib{,64,exec}/{gcc,clang}',
    parts: ['*-linux-{gnu,musl}'],
    usedBy: BUILD_TOOLS,
  },
  cmake: { names: ['cmake', 'ctest', 'cpack'], marker: 'share/cmake*/Modules', parts: ['share/cmake*'] },
  standalone: { names: ['make', 'ninja', 'protoc', 'deno'], marker: 'conda-meta', isStandalone: true },
} as const satisfies Record<string, ProgramKind>;
