import type { Page } from 'playwright-core';
import type { PeerView } from '../../protocols/api/operator.ts';

const CLUSTERS = 10;

/** Lets a page see more nodes than one machine can run. Every 50th is offline, and cluster 3 is behind a relay. */
export async function showLargeMesh(page: Page, nodes: number): Promise<void> {
  await page.route('**/v1/peers', async (route) => {
    const response = await route.fetch();
    const [self] = (await response.json()) as PeerView[];
    const others = Array.from({ length: nodes - 1 }, (_, at) => {
      const [cluster, live] = [Math.floor((at * CLUSTERS) / nodes), at % 50 !== Math.floor(at / 50) * 4];
      const link = live && at % 9 === 0 && cluster !== 7 && { connected: true, rttMs: 2 + 11 * cluster };
      return {
        ...self,
        ...{ peer: `peer-${at}`, name: `node-${at}`, cluster: `cluster-${cluster}`, roles: ['general'], self: false },
        ...{ live, state: live ? 'online' : 'offline', capacity: 8, running: ((at * at) % 11) % ((cluster % 8) + 2) },
        ...{ connected: false, way: cluster === 3 ? 'relay' : 'direct', ...link },
      };
    });
    await route.fulfill({ response, json: [self, ...others] });
  });
}
