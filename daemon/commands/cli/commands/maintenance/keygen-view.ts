import { renderFacts } from '../../output/facts.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

export interface KeygenView {
  readonly peer: string;
  readonly file: string;
  /** False if the key existed before. */
  readonly created: boolean;
  /** Where the node listens for peers. */
  readonly port: number;
}

export const keygenRendering: Rendering<KeygenView> = {
  names: ({ peer }) => [peer],
  table: ({ peer, file, created, port }, display) =>
    [
      renderFacts(
        [
          ['peer', peer],
          [created ? 'new key' : 'key', file],
        ],
        display,
        '',
      ),
      `\nAdd it to mesh.peers of the other nodes:\n  - peer: ${sanitize(peer)}\n    addresses: [/ip4/ADDRESS/tcp/${port}]\n`,
    ].join(''),
};
