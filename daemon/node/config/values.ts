import { isIP } from 'node:net';
import * as z from 'zod';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { sizeInBytes } from '#protocols/settings/size.ts';
import { TYPE_HINTS } from '#protocols/settings/type-hints.ts';
import { resolveArgPath } from './paths.ts';
import type { ParseText } from './section.ts';

const INVALID_PORT = 'is not a port (0 to 65535)';

// Building blocks of the schemas. The comments read: notation in the file → parsed value.

/** `25MiB`, `64kB` or a number of bytes → bytes. */
export function size(fallback: string) {
  return sizeInBytes.prefault(fallback);
}

export const portNumber = z
  .int(INVALID_PORT)
  .min(0, INVALID_PORT)
  .max(65_535, INVALID_PORT)
  .register(TYPE_HINTS, { takes: 'port' });

/** 0 picks a free port. */
export function port(fallback: number) {
  return portNumber.default(fallback);
}

/** A GitHub login, or `HOST/LOGIN` on another forge. A leading @ is allowed. */
export const login = z
  .string()
  .regex(/^@?(?:[\w-]+(\[bot\])?|[\w-]+\.[\w.-]+\/[\w.-]+)$/, 'is not a GitHub login, or HOST/LOGIN for Gitea')
  .transform((text) => text.replace(/^@/, ''));

/** An address to listen on. The default is every interface. */
export function listenHost(description: string) {
  return z
    .string()
    .regex(/^(?!\d+$)[\w.:%-]+$/, 'is not an IP address like 127.0.0.1, or a host name')
    .default('0.0.0.0')
    .describe(description)
    .register(RESTRICTIONS);
}

export const cidr = z
  .string()
  .refine(isCidr, 'is not a CIDR range like 10.0.0.0/8 or fd00::/8')
  .register(TYPE_HINTS, { takes: 'CIDR block' });

export const multiaddr = z
  .string()
  .regex(
    /^\/(ip4|ip6|dns|dns4|dns6)\/[^/]+\/tcp\/\d{1,5}(\/p2p\/[1-9A-HJ-NP-Za-km-z]+)?$/,
    'is not a multiaddr like /ip4/10.0.0.5/tcp/7946 or /dns4/node.example.org/tcp/7946',
  )
  .register(TYPE_HINTS, { takes: 'multiaddr' });

/** `NAME` or `NAME:PORT` → host and port. */
export function hostAndPort(fallbackPort: number) {
  return z
    .string()
    .regex(/^[a-zA-Z0-9]([\w.-]*\w)?\.?(:\d{1,5})?$/, 'is not a host like mindmesh-peers.ops or node.example.org:7946')
    .transform((text) => {
      const [host = '', port = fallbackPort] = text.split(':');
      return { host, port: Number(port) };
    })
    .register(TYPE_HINTS, { takes: 'NAME or NAME:PORT' });
}

export const webUrl = z
  .url({ protocol: /^https?$/, error: 'is not an http:// or https:// URL' })
  .register(TYPE_HINTS, { takes: 'URL' });

/** URLs appear in errors and in `config view`, so they must not contain credentials. */
export const serviceUrl = webUrl
  .refine((url) => !URL.parse(url)?.password && !URL.parse(url)?.username, 'must not contain credentials: use token')
  .register(TYPE_HINTS, { takes: 'URL' });

/** Parsers of variables and flags; lists are separated by commas. */
export const asText: ParseText = (text) => text;
export const asPath: ParseText = resolveArgPath;
export const asNumber: ParseText = (text) => (/^-?\d+(\.\d+)?$/.test(text.trim()) ? Number(text) : text);
export const asList: ParseText = (text) =>
  text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');

function isCidr(text: string): boolean {
  const [address = '', bits = '', ...rest] = text.split('/');
  const version = isIP(address);
  return version !== 0 && rest.length === 0 && /^\d{1,3}$/.test(bits) && Number(bits) <= (version === 4 ? 32 : 128);
}
