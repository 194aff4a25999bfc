import type { ConnectionGater, PrivateKey } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import type { Libp2pOptions } from 'libp2p';
import { BORDER_PROTOCOL } from '#protocols/orgs/border.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import type { HostPort } from '../addresses.ts';
import { toListenMultiaddrs } from '../addresses.ts';
import { coalesceEncrypterWrites } from '../coalesce-writes.ts';
import { ADDRESS_DEADLINE_MS } from '../dial.ts';
import { createGuardedYamux } from '../guarded-yamux.ts';
import { LIMITS } from './limits.ts';

export interface BorderSettings {
  readonly listen: HostPort;
  readonly inboundPerSecond: number;
}

export interface BorderSettingsParts {
  readonly privateKey: PrivateKey;
  readonly gater: ConnectionGater;
  readonly log: Logger;
}

const SOCKET_OPTIONS = { noDelay: true, keepAlive: true };

/** Part of every handshake, so that nodes of a mesh and other libp2p programs fail before anything is read. */
export const BORDER_PROLOGUE = Buffer.from(BORDER_PROTOCOL);

/** Returns the options of a host without any service: no identify, no gossip, no ping. */
export function buildBorderHostOptions(options: BorderSettings, parts: BorderSettingsParts): Libp2pOptions {
  return {
    start: false,
    privateKey: parts.privateKey,
    addresses: { listen: [...toListenMultiaddrs(options.listen)] },
    transports: [tcp({ dialOpts: SOCKET_OPTIONS, listenOpts: SOCKET_OPTIONS })],
    connectionEncrypters: [coalesceEncrypterWrites(noise({ prologueBytes: BORDER_PROLOGUE }))],
    streamMuxers: [createGuardedYamux(parts.log, { maxInboundStreams: LIMITS.streams })],
    connectionGater: parts.gater,
    connectionManager: {
      inboundConnectionThreshold: options.inboundPerSecond,
      // Connections that this node opened count too, and libp2p closes any of those above the limit.
      maxConnections: 2 * LIMITS.connections + LIMITS.strangers,
      maxIncomingPendingConnections: 200,
      addressDialTimeout: ADDRESS_DEADLINE_MS,
      inboundUpgradeTimeout: LIMITS.helloMs,
    },
    // The other side does not support the ping protocol, but its refusal proves that it is alive.
    connectionMonitor: { pingInterval: 10_000, pingTimeout: { minTimeout: 20_000 } },
  };
}
