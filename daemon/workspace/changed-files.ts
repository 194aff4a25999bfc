import { isUtf8 } from 'node:buffer';
import type { CommandChanges, SandboxCommand, SandboxResult } from '../../roles/ports/code/workspace.ts';
import { MAX_REPORT_BYTES, START_MARKER, WORK_DIR } from './sandbox-args.ts';

const GIT_DIR = '/tmp/.listing';
const [BEFORE, AFTER] = ['/tmp/.before', '/tmp/.after'];
/** With an empty git directory, lists all files that are not ignored. Builds write far more than anyone commits. */
const LIST = `git -C ${WORK_DIR} --git-dir=${GIT_DIR} --work-tree=${WORK_DIR} ls-files -z --others --exclude-standard -x node_modules -x __pycache__`;
const [REMOVED, TOO_LARGE, END] = ['-', '!', 'end'];
const PRINT_REMOVED = `for f; do [ -e "$f" ] || [ -L "$f" ] || printf "%s\\0${REMOVED}\\0" "$f"; done`;
const PRINT_WRITTEN = `find "$@" -maxdepth 0 -type f -cnewer ${START_MARKER} -printf "%p\\0" \\( -size +2048k -printf "${TOO_LARGE}" -o -exec base64 -w0 {} \\; -o -printf "${TOO_LARGE}" \\) -printf "\\0"`;

/** `sh` command that lists the files before a command runs, so that removed ones are noticed. */
export const LIST_BEFORE = `git init --quiet --bare --template= ${GIT_DIR} 2>/dev/null && ${LIST} > ${BEFORE}`;

/** `sh` command that prints `./path NUL content NUL` for each changed file, in base64, followed by an end marker. */
export const COLLECT_CHANGES = `cd ${WORK_DIR} && [ -e ${START_MARKER} ] && [ -e ${BEFORE} ] && ${LIST} > ${AFTER} && { LC_ALL=C sort -zu ${BEFORE} ${AFTER} | sed -z 's|^|./|' | xargs -0 -r sh -c '${PRINT_REMOVED}; ${PRINT_WRITTEN}; true' sh && printf ${END}; } | head -c ${MAX_REPORT_BYTES}`;

/** Returns the fields of a result from the output of `COLLECT_CHANGES` or `COLLECT_REPORTS`. */
export function readCollected(
  { returnsChanges }: SandboxCommand,
  output: string,
): Pick<SandboxResult, 'changes' | 'reports'> {
  if (!returnsChanges) return output === '' ? {} : { reports: output };
  const changes = parseChanges(output);
  return changes === undefined ? {} : { changes };
}

/** Reads the output of `COLLECT_CHANGES`; undefined if it is incomplete. Its paths are untrusted. */
function parseChanges(output: string): CommandChanges | undefined {
  const fields = output.split('\0');
  if (fields.pop() !== END || fields.length % 2 !== 0) return undefined;
  const files: CommandChanges['files'][number][] = [];
  const unreadable: string[] = [];
  for (let at = 0; at < fields.length; at += 2) {
    const [path, content = ''] = [(fields[at] ?? '').slice('./'.length), fields[at + 1]];
    const bytes = Buffer.from(content, 'base64');
    if (content === REMOVED) files.push({ path, text: null });
    else if (content.endsWith(TOO_LARGE) || bytes.includes(0) || !isUtf8(bytes)) unreadable.push(path);
    else files.push({ path, text: bytes.toString('utf8') });
  }
  return { files, unreadable };
}
