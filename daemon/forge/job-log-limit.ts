const LOG_PATH = /\/actions\/jobs\/\d+\/logs$/;
/** A log can be gigabytes long, and the cause of a failure is at its end. */
const MAX_LOG_BYTES = 256 * 2 ** 10;

/** Returns a `fetch` that holds only the last lines of a job's log in memory. */
export function limitJobLogs(send: typeof fetch): typeof fetch {
  return async (input, init) => {
    const response = await send(input, init);
    if (!LOG_PATH.test(String(input)) || response.status !== 200 || response.body === null) return response;
    let [tail, isCut] = [Buffer.alloc(0), false];
    for await (const chunk of response.body) {
      isCut ||= tail.length + chunk.length > MAX_LOG_BYTES;
      tail = Buffer.concat([tail, chunk]).subarray(-MAX_LOG_BYTES);
    }
    // Drop the partial first line: it may hold part of a secret, which masking would miss.
    const text = tail.subarray(isCut ? tail.indexOf('\n') + 1 : 0).toString();
    return new Response(text, { headers: { 'content-type': 'text/plain; charset=utf-8' } });
  };
}
