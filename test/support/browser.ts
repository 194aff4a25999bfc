import { type Browser, chromium } from 'playwright-core';

/** Path of the Debian package. */
const CHROMIUM = '/usr/bin/chromium';

/** The browser's sandbox does not work as root, which cluster tests run as. */
export function openBrowser(flags: readonly string[] = []): Promise<Browser> {
  return chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox', '--disable-dev-shm-usage', ...flags] });
}
