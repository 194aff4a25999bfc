import type { Finding } from '#protocols/work/result.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';

/** `path:12`, `path:12-14`, `path:12:5`, `path#L12`, `path (line 12)`. */
const LINE_SUFFIX = /(?::|#L|,? \(?lines? )(\d{1,7})(?:[-–:]L?\d{1,7})?\)?$/;

/**
 * Resolves a finding's `where` to the file that the model means. Only a changed file gets a fix, and a path that the
 * model was never shown is dropped as invented. A label or a field, such as `description`, stays.
 * @param seen the paths of unchanged files that the model was shown. A service may have read any file.
 */
export function locateFinding(finding: Finding, files: readonly ChangedFile[], seen: readonly string[]): Finding {
  const { where, line: ownLine, endLine: _, replacement: __, ...unplaced } = finding;
  const changed = files.map(({ path }) => path);
  if (where === undefined || changed.includes(where)) return finding;
  const raw = where.trim().replaceAll(/^(=== |[`'"])|[`'"]$/g, '');
  const [suffix = '', number] = LINE_SUFFIX.exec(raw) ?? [];
  const written = raw.slice(0, raw.length - suffix.length).replaceAll('\\', '/');
  const relative = written.replace(/^\.?\//, '');
  // A full path is never taken for the end of a longer one.
  const path =
    findExact(relative, [...changed, ...seen]) ?? findBySuffix(relative, changed) ?? findBySuffix(relative, seen);
  if (path === undefined) return /[./]/.test(written) ? unplaced : { ...unplaced, where };
  const line = ownLine ?? Number(number ?? 0);
  return { ...(changed.includes(path) ? finding : unplaced), where: path, ...(line > 0 && { line }) };
}

function findExact(relative: string, paths: readonly string[]): string | undefined {
  return [relative, relative.replace(/^[ab]\//, '')].find((each) => paths.includes(each));
}

function findBySuffix(relative: string, paths: readonly string[]): string | undefined {
  const [match, other] = new Set(paths.filter((path) => path.endsWith(`/${relative}`)));
  return other === undefined ? match : undefined;
}
