import type { IncomingMessage, ServerResponse } from 'node:http';

/** How often the credential of an open request is checked again. */
export const ACCESS_CHECK_MS = 2_000;

/**
 * Closes the connection of a request that outlasts its credential (T8). Every stream starts as a request, so no route
 * needs a check of its own. Repeating the check covers each way in which a credential can end.
 * @param authorize rejects if the request would no longer be accepted
 */
export function watchAccess(
  { socket }: IncomingMessage,
  response: ServerResponse,
  authorize: () => Promise<unknown>,
): void {
  let isAnswered = false;
  const check = async (): Promise<void> => {
    const isAllowed = await authorize().then(
      () => true,
      () => false,
    );
    // The response of an upgraded connection never closes, so its socket ends the watch.
    if (isAnswered || socket.destroyed) return;
    if (isAllowed) timer.refresh();
    else socket.destroy();
  };
  const timer = setTimeout(() => void check(), ACCESS_CHECK_MS).unref();
  response.once('close', () => {
    isAnswered = true;
    clearTimeout(timer);
  });
}
