/** Names the MANIFEST that is in use. */
export const CURRENT = 'CURRENT';

export const isManifest = (name: string): boolean => /^MANIFEST-\d+$/.test(name);
export const isJournal = (name: string): boolean => /^\d+\.log$/.test(name);
export const isTableFile = (name: string): boolean => /^\d+\.ldb$/.test(name);

export function fileName(number: number | string, extension: 'log' | 'ldb'): string {
  return `${String(number).padStart(6, '0')}.${extension}`;
}
