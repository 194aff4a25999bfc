import { signal } from '@preact/signals';
import type { LiveMessage } from '#protocols/api/live.ts';
import { checkSession } from './me.ts';
import { ROOT } from './root.ts';

const INITIAL_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 4_000;
/** An open stream does not notice that the cookie has expired, or that another tab has removed it. */
const SESSION_CHECK_MS = 5_000;

type Listener = (message: LiveMessage) => void;
const listeners = new Set<Listener>();

/** Undefined until the first connection is open. */
export const isConnected = signal<boolean | undefined>(undefined);

/** The returned function unsubscribes. */
export function subscribe(listener: Listener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Follows the live stream of the node until the returned function is called. */
export function connect(): () => void {
  let isStopped = false;
  let source: WebSocket | EventSource | undefined;
  let lastId: string | undefined;
  let backoffMs = INITIAL_BACKOFF_MS;
  const emit = (message: LiveMessage) => {
    lastId = message.id || lastId;
    for (const listener of listeners) listener(message);
  };
  let hasSocketOpened = false;
  const buildUrl = () => new URL(`${ROOT}/v1/live${lastId === undefined ? '' : `?after=${lastId}`}`, location.href);
  const onOpen = () => {
    backoffMs = INITIAL_BACKOFF_MS;
    isConnected.value = true;
    // Changes between the initial requests and now are not replayed.
    if (lastId === undefined) emit({ id: '', type: 'gap' });
  };
  const retry = async () => {
    // Browsers do not expose the status with which a stream is rejected.
    if (!isStopped) await checkSession();
    if (isStopped) return;
    isConnected.value = false;
    setTimeout(openSocket, backoffMs);
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
  };
  // Fallback for reverse proxies without WebSocket support. Uses one of the browser's six connections per host.
  const openStream = () => {
    if (isStopped) return;
    const stream = new EventSource(buildUrl());
    source = stream;
    stream.onopen = onOpen;
    stream.onmessage = ({ data }) => emit(JSON.parse(data));
    stream.onerror = () => {
      stream.close();
      void retry();
    };
  };
  const openSocket = () => {
    if (isStopped) return;
    const url = buildUrl();
    url.protocol = url.protocol.replace('http', 'ws');
    const socket = new WebSocket(url);
    source = socket;
    socket.onopen = () => {
      hasSocketOpened = true;
      onOpen();
    };
    socket.onmessage = ({ data }) => emit(JSON.parse(data));
    socket.onclose = () => (hasSocketOpened ? retry() : openStream());
  };
  openSocket();
  const timer = setInterval(checkSession, SESSION_CHECK_MS);
  return () => {
    clearInterval(timer);
    isStopped = true;
    source?.close();
    isConnected.value = undefined;
  };
}
