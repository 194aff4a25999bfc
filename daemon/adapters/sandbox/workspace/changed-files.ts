import { isUtf8 } from 'node:buffer';
import type { CommandChanges, SandboxCommand, SandboxResult } from '#roles/ports/code/workspace.ts';
import { MAX_REPORT_BYTES, START_MARKER, WORK_DIR } from './sandbox-args.ts';

const [REMOVED, TOO_LARGE, END] = ['-', '!', 'end'];
const PRINT_REMOVED = `for f; do [ -e "$f" ] || [ -L "$f" ] || printf "%s\\0${REMOVED}\\0" "$f"; done`;
const PRINT_WRITTEN = `find "$@" -maxdepth 0 -type f -cnewer ${START_MARKER} -printf "%p\\0" \\( -size +2048k -printf "${TOO_LARGE}" -o -exec base64 -w0 {} \\; -o -printf "${TOO_LARGE}" \\) -printf "\\0"`;

/**
 * Returns two `sh` commands:
 * - `listBefore` lists the files before a command runs, so that removed ones are noticed.
 * - `collect` prints `./path NUL content NUL` for each changed file, in base64, followed by an end marker.
 * @param dir for the lists and for git. It is also git's home, because a configuration can start programs.
 */
export function buildChangeScripts(dir: string): { readonly listBefore: string; readonly collect: string } {
  const [before, after] = [`${dir}/before`, `${dir}/after`];
  const git = `HOME=${dir} XDG_CONFIG_HOME=${dir} git`;
  // With an empty git directory, lists all files that are not ignored. Builds write far more than anyone commits.
  const list = `${git} -C ${WORK_DIR} --git-dir=${dir} --work-tree=${WORK_DIR} ls-files -z --others --exclude-standard -x node_modules -x __pycache__`;
  return {
    listBefore: `rm -rf ${dir} && ${git} init --quiet --bare --template= ${dir} 2>/dev/null && ${list} > ${before}`,
    collect: `cd ${WORK_DIR} && [ -e ${START_MARKER} ] && [ -e ${before} ] && ${list} > ${after} && { LC_ALL=C sort -zu ${before} ${after} | sed -z 's|^|./|' | xargs -0 -r sh -c '${PRINT_REMOVED}; ${PRINT_WRITTEN}; true' sh && printf ${END}; } | head -c ${MAX_REPORT_BYTES}`,
  };
}

/** Returns the fields of a result from the output of `collect` or `COLLECT_REPORTS`. */
export function readCollected(
  { returnsChanges }: SandboxCommand,
  output: string,
): Pick<SandboxResult, 'changes' | 'reports'> {
  if (!returnsChanges) return output === '' ? {} : { reports: output };
  const changes = parseChanges(output);
  return changes === undefined ? {} : { changes };
}

/** Reads the output of `collect`; undefined if it is incomplete. Its paths are untrusted. */
function parseChanges(output: string): CommandChanges | undefined {
  const fields = output.split('\0');
  if (fields.pop() !== END || fields.length % 2 !== 0) return undefined;
  const files: CommandChanges['files'][number][] = [];
  const dropped: CommandChanges['dropped'][number][] = [];
  for (let at = 0; at < fields.length; at += 2) {
    const [path, content = ''] = [(fields[at] ?? '').slice('./'.length), fields[at + 1]];
    const bytes = Buffer.from(content, 'base64');
    if (content === REMOVED) files.push({ path, text: null });
    else if (content.endsWith(TOO_LARGE)) dropped.push({ path, reason: 'it is too large or cannot be read' });
    else if (bytes.includes(0) || !isUtf8(bytes)) dropped.push({ path, reason: 'it is not UTF-8 text' });
    else files.push({ path, text: bytes.toString('utf8') });
  }
  return { files, dropped };
}
