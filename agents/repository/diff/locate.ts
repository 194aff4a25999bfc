import type { Finding } from '../../../protocols/work/result.ts';
import type { ChangedFile } from '../../../roles/ports/forge/forge.ts';

/** `path:12`, `path:12-14`, `path:12:5`, `path#L12`, `path (line 12)`. */
const LINE_SUFFIX = /(?::|#L|,? \(?lines? )(\d{1,7})(?:[-–:]L?\d{1,7})?\)?$/;

/** Resolves a finding's `where` to the changed file that the model means. Any other `where` stays as it is. */
export function locateFinding(finding: Finding, files: readonly ChangedFile[]): Finding {
  const { where } = finding;
  if (where === undefined || files.some(({ path }) => path === where)) return finding;
  const raw = where.trim().replaceAll(/^(=== |[`'"])|[`'"]$/g, '');
  const [suffix = '', number] = LINE_SUFFIX.exec(raw) ?? [];
  const path = resolvePath(raw.slice(0, raw.length - suffix.length).replaceAll('\\', '/'), files);
  if (path === undefined) return finding;
  const line = finding.line ?? Number(number ?? 0);
  return { ...finding, where: path, ...(line > 0 && { line }) };
}

function resolvePath(raw: string, files: readonly ChangedFile[]): string | undefined {
  const relative = raw.replace(/^\.?\//, '');
  const spellings = [relative, relative.replace(/^[ab]\//, '')];
  const exact = spellings.find((each) => files.some(({ path }) => path === each));
  if (exact !== undefined) return exact;
  const suffixMatches = files.filter(({ path }) => path.endsWith(`/${relative}`));
  return suffixMatches.length === 1 ? suffixMatches[0]?.path : undefined;
}
