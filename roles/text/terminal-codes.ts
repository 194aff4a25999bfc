const TERMINAL_CODE = /(?![\t\n\r])\p{Cc}\[[\d;?]*[A-Za-z]/gu;

/** Removes colours and other sequences for terminals (ECMA-48). Do so before masking: they may split a secret. */
export function stripTerminalCodes(text: string): string {
  return text.replaceAll(TERMINAL_CODE, '');
}
