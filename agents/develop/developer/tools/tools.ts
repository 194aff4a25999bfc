import type { Manifest } from '#protocols/manifest.ts';
import type { ToolSpec } from '#roles/ports/models/model.ts';
import type { Tool } from '../../../context/tools/tool.ts';
import { TOOLS } from '../../../runtime/tools/tools.ts';
import { EDIT_FILE, REMOVE_FILE, WRITE_FILE } from './file-tools.ts';
import { RUN_COMMAND } from './run-command.ts';
import type { WorkContext } from './work-context.ts';

/** Tools on the developer's working copy. All their changes are tested before they are published. */
const WORK_TOOLS: Readonly<Record<string, Tool<WorkContext>>> = {
  list_paths: TOOLS.list_paths,
  read_file: TOOLS.read_file,
  grep: TOOLS.grep,
  read_diff: TOOLS.read_diff,
  line_history: TOOLS.line_history,
  edit_file: EDIT_FILE,
  write_file: WRITE_FILE,
  remove_file: REMOVE_FILE,
  run_command: RUN_COMMAND,
};

/**
 * Returns the read tools that the manifest lists. `read_file` brings `read_diff` and the write tools.
 */
export function listWorkTools({ tools }: Manifest): string[] {
  const listed: readonly string[] = tools.includes('read_file') ? [...tools, 'read_diff'] : tools;
  return Object.entries(WORK_TOOLS)
    .filter(([name, { access }]) => (access === 'read' ? listed.includes(name) : listed.includes('read_file')))
    .map(([name]) => name);
}

export function selectWorkTools(names: readonly string[]): ReadonlyMap<string, Tool<WorkContext>> {
  return new Map(Object.entries(WORK_TOOLS).filter(([name]) => names.includes(name)));
}

export function toWorkToolSpecs(names: readonly string[]): ToolSpec[] {
  return [...selectWorkTools(names)].map(([name, { spec }]) => ({ name, ...spec }));
}
