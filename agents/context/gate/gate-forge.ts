import { ignoreError } from '#lib/ignore-error.ts';
import { filterInTurns } from '#lib/turns.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { ChangedFile, Forge, Listing } from '#roles/ports/forge/forge.ts';
import { type LoadPaths, loadFileRules } from './file-rules.ts';
import { gateChanges } from './gate-changes.ts';

const UNGATED = new WeakMap<object, Forge>();

/** Returns a forge on which excluded files do not exist and keys are masked. It serves one repository (T17). */
export function gateForge(gatedOrNot: Forge, reviewedPaths: LoadPaths): Forge {
  const forge = bypassGate(gatedOrNot);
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
  const reads: Pick<Forge, 'file' | 'paths' | 'changedFiles' | 'compare'> = {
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
  // The other methods return no file. They are bound, because an adapter may have private fields.
  const gated = new Proxy(forge, {
    get: (target, name) => {
      const member: unknown = Reflect.get(Object.hasOwn(reads, name) ? reads : target, name);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
  UNGATED.set(gated, forge);
  return gated;
}

/** Returns the forge behind the gate, for settings and fixed rules. scripts/check/layers/gate.ts lists who may call it. */
export function bypassGate<F extends Pick<Forge, 'file'>>(forge: F): F | Forge {
  return UNGATED.get(forge) ?? forge;
}
