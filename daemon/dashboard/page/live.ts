import { signal } from '@preact/signals';
import type { LiveMessage } from '../../../protocols/api/live.ts';
import { ROOT } from './root.ts';

const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 4_000;

type Listener = (message: LiveMessage) => void;
const listeners = new Set<Listener>();

/** Undefined until the first connection is open. */
export const isConnected = signal<boolean | undefined>(undefined);

/** The returned function unsubscribes. */
export function follow(listener: Listener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Follows the live stream of the node for as long as the page is open. */
export function connect(): void {
  let last: string | undefined;
  let pause = FIRST_PAUSE_MS;
  const tell = (message: LiveMessage) => {
    last = message.id || last;
    for (const listener of listeners) listener(message);
  };
  let hasSocketOpened = false;
  const urlOf = () => new URL(`${ROOT}/v1/live${last === undefined ? '' : `?after=${last}`}`, location.href);
  const onOpen = () => {
    pause = FIRST_PAUSE_MS;
    isConnected.value = true;
    // What came between the first questions and now is not told.
    if (last === undefined) tell({ id: '', type: 'gap' });
  };
  const retry = () => {
    isConnected.value = false;
    setTimeout(openSocket, pause);
    pause = Math.min(2 * pause, LONGEST_PAUSE_MS);
  };
  // For reverse proxies that pass on no WebSockets. It takes one of the six connections that a browser allows.
  const openStream = () => {
    const stream = new EventSource(urlOf());
    stream.onopen = onOpen;
    stream.onmessage = ({ data }) => tell(JSON.parse(data));
    stream.onerror = () => {
      stream.close();
      retry();
    };
  };
  const openSocket = () => {
    const url = urlOf();
    url.protocol = url.protocol.replace('http', 'ws');
    const socket = new WebSocket(url);
    socket.onopen = () => {
      hasSocketOpened = true;
      onOpen();
    };
    socket.onmessage = ({ data }) => tell(JSON.parse(data));
    socket.onclose = () => (hasSocketOpened ? retry() : openStream());
  };
  openSocket();
}
