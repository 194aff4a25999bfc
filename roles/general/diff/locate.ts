import type { Finding } from '../../../protocols/result.ts';
import type { ChangedFile } from '../../ports/forge.ts';

/** `path:12`, `path:12-14`, `path:12:5`, `path#L12`, `path (line 12)`. */
const LINE_SUFFIX = /(?::|#L|,? \(?lines? )(\d{1,7})(?:[-–:]L?\d{1,7})?\)?$/;

/** Gives a finding the path of the changed file that a model means. Any other `where` stays as it is. */
export function located(finding: Finding, files: readonly ChangedFile[]): Finding {
  const { where } = finding;
  if (where === undefined || files.some(({ path }) => path === where)) return finding;
  const written = where.trim().replaceAll(/^(=== |[`'"])|[`'"]$/g, '');
  const [suffix = '', number] = LINE_SUFFIX.exec(written) ?? [];
  const path = pathOf(written.slice(0, written.length - suffix.length).replaceAll('\\', '/'), files);
  if (path === undefined) return finding;
  const line = finding.line ?? Number(number ?? 0);
  return { ...finding, where: path, ...(line > 0 && { line }) };
}

function pathOf(written: string, files: readonly ChangedFile[]): string | undefined {
  const relative = written.replace(/^\.?\//, '');
  const spellings = [relative, relative.replace(/^[ab]\//, '')];
  const exact = spellings.find((each) => files.some(({ path }) => path === each));
  if (exact !== undefined) return exact;
  const endings = files.filter(({ path }) => path.endsWith(`/${relative}`));
  return endings.length === 1 ? endings[0]?.path : undefined;
}
