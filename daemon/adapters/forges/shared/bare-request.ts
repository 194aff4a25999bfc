const BARE_REQUEST = /^\/mindmesh[ \t]+(?:prove|fix|review|why)$/;

/** Whether a reply only requests work, and so says nothing about the remark of its thread. */
export function isBareRequest(body: string): boolean {
  return BARE_REQUEST.test(body.trim());
}
