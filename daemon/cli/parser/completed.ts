import type { Option } from '../command.ts';

/**
 * Shell function for bash and zsh that prints the first column of what a command lists. Generals are listed with their
 * cluster, and named without it.
 */
export const LISTED = `_mindmesh_listed() {
  local cluster=''
  [[ $1 == generals ]] && cluster='s,.*/,,'
  mindmesh "$@" -o name 2>/dev/null | sed -e 's/ .*//' -e "$cluster"
}`;

/** One command, as the completion scripts need it. */
export interface Completed {
  /** The one or two words that call the command. */
  readonly words: readonly string[];
  readonly summary: string;
  readonly options: readonly Option[];
  /** Valid values of the first operand, if they are known. */
  readonly operands: readonly string[];
  /** The command that lists ids or names for the first operand: completion calls it. */
  readonly listedBy?: string;
}
