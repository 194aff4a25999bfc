import { MeshError, type MeshErrorOptions } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { deriveEquipment, meetsNeed, type Need, parseForge } from '#protocols/work/capabilities.ts';
import type { DeveloperParts } from './developer.ts';
import type { DevelopmentParts } from './parts.ts';

/** Lists what this node is missing for development, as configuration keys where possible. */
export function listMissingPrerequisites({ model, forge, workspaces, syntax, effects }: DevelopmentParts): string[] {
  const canOpenPulls = effects?.serves('branch') === true && effects.serves('pull-request');
  const hasSandbox = workspaces !== undefined && syntax !== undefined;
  return [
    ...(model === undefined ? ['a model'] : []),
    ...(forge === undefined ? ['github.app or github.token'] : []),
    ...(canOpenPulls ? [] : ['effects.pullRequests: on']),
    // The sandbox matters only once pull requests are enabled.
    ...(canOpenPulls && !hasSandbox ? ['the sandbox'] : []),
  ];
}

export function canDevelop(parts: DevelopmentParts): parts is DeveloperParts {
  return listMissingPrerequisites(parts).length === 0;
}

/**
 * Returns the error of a node that is missing something for a task. It is final unless another node, even one that is
 * down, may meet all needs: further attempts would only delay the message.
 */
export function unequippedError(
  { subject, repository }: MeshEvent,
  { missing, needs, fix }: { readonly missing: string; readonly needs: readonly Need[] } & MeshErrorOptions,
  { self, roster }: Pick<DevelopmentParts, 'self' | 'roster'>,
): MeshError {
  const cards = (roster?.members() ?? []).map(({ presence }) => presence.card);
  const mayHelp = cards.some(
    (card) =>
      card.peer !== self.peer &&
      card.generals.some(({ name }) => hasTrait(name, 'develops')) &&
      needs.every((need) => meetsNeed(deriveEquipment(card), need, parseForge(repository)) !== false),
  );
  return new MeshError('developer-unequipped', { subject, missing, ...(!mayHelp && { reason: 'no node' }) }, { fix });
}
