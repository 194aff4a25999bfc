type Dispatcher = NonNullable<RequestInit['dispatcher']>;

/** Where Node's fetch finds the global dispatcher, which has the proxy settings. */
const GLOBAL_DISPATCHER = Symbol.for('undici.globalDispatcher.2');

/** The dispatcher of the process, without its 300 s timeouts for headers and body. The caller sets its own deadline. */
export const NO_TIMEOUT_DISPATCHER = {
  dispatch: (options, handler) => {
    const dispatcher: Dispatcher = Reflect.get(globalThis, GLOBAL_DISPATCHER);
    return dispatcher.dispatch({ ...options, headersTimeout: 0, bodyTimeout: 0 }, handler);
  },
} as Dispatcher;
