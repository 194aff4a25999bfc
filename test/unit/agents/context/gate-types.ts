// Nothing runs here. `npm run check` compiles this file, and fails if a marked line has no error (T17).
import type { FORGE_METHODS, GatedForge, MethodTable } from '../../../../agents/context/gate/forge-methods.ts';
import type { GatedGit } from '../../../../agents/context/gate/gate-git.ts';
import type { AgentParts } from '../../../../agents/context/task/agent-parts.ts';
import type { FileView } from '../../../../agents/context/task/file-view.ts';
import type { ToolContext } from '../../../../agents/context/task/tool-context.ts';
import type { WorkbenchParts } from '../../../../agents/develop/developer/workbench.ts';
import type { GitReader } from '../../../../roles/ports/code/git-reader.ts';
import type { Forge } from '../../../../roles/ports/forge/forge.ts';

declare const parts: Required<AgentParts> & WorkbenchParts;
declare const context: Required<ToolContext>;
declare const raw: { forge: Forge; git: GitReader; view: Omit<FileView, 'isGated'> };
declare const table: typeof FORGE_METHODS;
const { signal } = context;
const at = { repository: 'acme/app', ref: 'HEAD', path: '.env', paths: [], number: 7, sha: '', name: '' };
const search = { ...at, pattern: 'KEY', syntax: 'fixed' } as const;

table satisfies MethodTable<Forge>;
// @ts-expect-error A new method must be classified.
table satisfies MethodTable<Forge & { blame(): Promise<string> }>;
// @ts-expect-error Also an optional one.
table satisfies MethodTable<Forge & { blame?(): Promise<string> }>;

const { forge, git, workspace } = parts;
await forge.pullRequest(at, signal);
// @ts-expect-error The forge of the parts reads no file.
await forge.file(at, signal);
// @ts-expect-error The method cannot be taken from it either.
const { file } = parts.forge;
await file(at, signal);
// @ts-expect-error It reads no patch.
await forge.changedFiles(at, signal);
// @ts-expect-error The git reader of the parts reads no file.
await git.readFiles(at, signal);

await context.forge.file(at, signal);
await context.git.readFiles(at, signal);
// @ts-expect-error Logs do not pass the gate.
await context.forge.checkOutput?.(at, signal);

await workspace.write(at.path, '');
// @ts-expect-error A workspace reads no file.
await workspace.read(at.path);
// @ts-expect-error Its list of files has no text.
await (await workspace.baseFiles())[0]?.read();
// @ts-expect-error It has no search.
await workspace.grep(search, signal);
// @ts-expect-error It has no diff.
await workspace.diff();

// @ts-expect-error A raw forge is not a gated one.
raw.forge satisfies GatedForge;
// @ts-expect-error A gated forge is not a raw one.
context.forge satisfies Forge;
// @ts-expect-error A raw reader is not a gated one.
raw.git satisfies GatedGit;
// @ts-expect-error A gated reader is not a raw one.
context.git satisfies GitReader;
// @ts-expect-error Tools get no raw working copy.
raw.view satisfies ToolContext['workingFiles'];
