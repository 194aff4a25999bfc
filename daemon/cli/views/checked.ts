import type { Concern } from '../../../protocols/api/operator.ts';
import { clean } from '../output/clean.ts';
import type { Rendering } from '../output/rendering.ts';
import { concernList } from './status.ts';

export interface CheckedView {
  readonly valid: boolean;
  /** Absent if there is none: then defaults, variables and flags apply. */
  readonly file?: string;
  readonly name: string;
  readonly org: string;
  readonly cluster: string;
  readonly roles: readonly string[];
  /** Problems with which a node still starts; absent if there are none. */
  readonly concerns?: readonly Concern[];
}

export const checkedRendering: Rendering<CheckedView> = {
  names: ({ name }) => [name],
  table: ({ file, name, org, cluster, roles, concerns }, display) => {
    const what = file === undefined ? 'The configuration (no file, only defaults, variables and flags)' : file;
    const verdict = `${clean(what)} is ${display.paint.green('valid')}: ${clean(name)} of ${org} in ${cluster}, ${roles.join(', ')}.\n`;
    return concerns === undefined ? verdict : `${verdict}\n${concernList(concerns, display)}`;
  },
};
