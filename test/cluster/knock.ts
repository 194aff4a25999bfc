/**
 * Script that tries the first addresses for a while, because dropped packets get no answer, and then connects to the
 * last one.
 */
export const knock = (places: readonly string[], last: string): string => `
  import { connect } from 'node:net';
  const knock = (place, patience) => new Promise((done) => {
    const [host, port] = place.split(':');
    const socket = connect({ host, port });
    const end = (word) => { socket.destroy(); done(word); };
    socket.once('connect', () => end('open')).once('error', ({ code }) => end(code));
    if (patience) socket.setTimeout(patience, () => end('silence'));
  });
  const first = await Promise.all(${JSON.stringify(places)}.map((place) => knock(place, 5000)));
  console.log(...first, await knock('${last}'));`;
