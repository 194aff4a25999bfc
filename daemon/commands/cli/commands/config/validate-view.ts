import type { Concern } from '#protocols/api/operator.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { renderConcerns } from '../../views/status.ts';

export interface ConfigValidationView {
  readonly valid: boolean;
  /** Absent if there is no file: then only defaults, variables and flags apply. */
  readonly file?: string;
  readonly name: string;
  readonly org: string;
  readonly cluster: string;
  readonly roles: readonly string[];
  /** Problems that do not prevent the node from starting; absent if there are none. */
  readonly concerns?: readonly Concern[];
}

export const configValidationRendering: Rendering<ConfigValidationView> = {
  names: ({ name }) => [name],
  table: ({ file, name, org, cluster, roles, concerns }, display) => {
    const what = file === undefined ? 'The configuration (no file, only defaults, variables and flags)' : file;
    const verdict = `${sanitize(what)} is ${display.paint.green('valid')}: node "${sanitize(name)}" (org: ${org}, cluster: ${cluster}, roles: ${roles.join(', ')}).\n`;
    return concerns === undefined ? verdict : `${verdict}\n${renderConcerns(concerns, display)}`;
  },
};
