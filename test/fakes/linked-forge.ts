import { type ForgeContent, MemoryForge } from './memory-forge.ts';

/** Returns a forge whose repository also has symbolic links, given with their targets. */
export function createLinkedForge({
  links = {},
  ...content
}: ForgeContent & { readonly links?: Readonly<Record<string, string>> }) {
  const forge = new MemoryForge({ ...content, files: { ...content.files, ...links } });
  const read = forge.file.bind(forge);
  forge.file = async (query) => {
    const file = await read(query);
    return file && query.path in links ? { text: '', cut: true, linksTo: file.text } : file;
  };
  return forge;
}
