import type { ConnectionEncrypter } from '@libp2p/interface';
import { type NoiseComponents, noise } from '@libp2p/noise';

/** Noise with a prologue that may change while the node runs. A handshake uses the one that is current at its start. */
export function createEncrypter(getPrologue: () => Uint8Array): (components: NoiseComponents) => ConnectionEncrypter {
  return (components) => {
    const create = (prologueBytes: Uint8Array) => ({ prologueBytes, encrypter: noise({ prologueBytes })(components) });
    let last = create(getPrologue());
    const current = () => {
      const prologue = getPrologue();
      if (Buffer.compare(prologue, last.prologueBytes) !== 0) last = create(prologue);
      return last.encrypter;
    };
    // libp2p reads more than the interface declares, such as the capabilities of a service.
    const encrypter: ConnectionEncrypter = Object.create(last.encrypter);
    encrypter.secureInbound = (connection, options) => current().secureInbound(connection, options);
    encrypter.secureOutbound = (connection, options) => current().secureOutbound(connection, options);
    return encrypter;
  };
}
