import { ignoreError } from '#lib/ignore-error.ts';
import { filterInTurns } from '#lib/turns.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { ChangedFile, Forge, Listing } from '#roles/ports/forge/forge.ts';
import { type LoadPaths, loadFileRules } from './file-rules.ts';
import { type FileReads, FORGE_METHODS, type GatedForge, type SealedForge } from './forge-methods.ts';
import { gateChanges } from './gate-changes.ts';

const UNGATED = new WeakMap<SealedForge, Forge>();

/** Returns a forge on which excluded files do not exist and keys are masked. It serves one repository (T17). */
export function gateForge(sealed: SealedForge, reviewedPaths: LoadPaths): GatedForge {
  const forge = bypassGate(sealed);
  const loadRules = () => loadFileRules({ reviewedPaths });
  const gate = async (
    files: Listing<ChangedFile>,
    repository: string,
    findHead: () => Promise<string>,
    signal: AbortSignal,
  ) => {
    let head: Promise<string> | undefined;
    const readText = async (path: string) => {
      head ??= findHead();
      const file = await forge.file({ repository, path, ref: await head }, signal);
      return file?.cut === false ? file.text : undefined;
    };
    const isRefusal = (error: unknown) => !signal.aborted && !isUnavailable(error);
    return gateChanges(files, await loadRules(), (path) => ignoreError(readText(path), isRefusal));
  };
  const reads: FileReads = {
    file: async (query, signal) => {
      const { isReadable, show } = await loadRules();
      const file = isReadable(query.path) ? await forge.file(query, signal) : undefined;
      return file && { ...file, text: show(query.path, file.text) };
    },
    paths: async (query, signal) => {
      const { isReadable } = await loadRules();
      const { items, cut } = await forge.paths(query, signal);
      return { items: await filterInTurns(items, isReadable), cut };
    },
    changedFiles: async (ref, signal) => {
      const findHead = async () => ref.commits?.head ?? (await forge.pullRequest(ref, signal)).head.sha;
      return gate(await forge.changedFiles(ref, signal), ref.repository, findHead, signal);
    },
    compare: async (query, signal) => {
      const comparison = await forge.compare(query, signal);
      return { ...comparison, files: await gate(comparison.files, query.repository, async () => query.head, signal) };
    },
  };
  const passing = Object.entries(FORGE_METHODS).flatMap(([name, kind]) => {
    const method = kind === 'passes' ? forge[name as keyof SealedForge] : undefined;
    return method === undefined ? [] : [[name, method.bind(forge)]];
  });
  const gated: GatedForge = { ...(Object.fromEntries(passing) as SealedForge), ...reads, isGated: true };
  UNGATED.set(gated, forge);
  return gated;
}

/** Returns the raw forge. scripts/check/layers/rules.ts lists who may import this. */
export function bypassGate(forge: SealedForge): Forge {
  // Only the type seals the forge of the parts.
  return UNGATED.get(forge) ?? (forge as Forge);
}
