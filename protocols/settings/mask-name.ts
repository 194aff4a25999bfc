export const MASKED_NAME = '***';

const MAX_NAME_LENGTH = 64;
/** Words followed by a few digits, as people name things. Generated secrets mix digits and letters. */
const HUMAN_NAME = /^[._-]?[A-Za-z]{1,24}\d{0,6}([ ._-]+([A-Za-z]{1,24}\d{0,6}|\d{1,8}))*$/;

/** Returns an unknown name for use in a message. Masks it if it may be a misplaced secret. */
export function maskUnsafeName(name: string): string {
  return name.length <= MAX_NAME_LENGTH && HUMAN_NAME.test(name) ? name : MASKED_NAME;
}
