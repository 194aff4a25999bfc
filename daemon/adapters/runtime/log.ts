import { isatty } from 'node:tty';
import { type DestinationStream, destination, pino, stdTimeFunctions } from 'pino';
import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import { isIdField } from '#protocols/id-fields.ts';
import { EventIdSchema, IdSchema } from '#protocols/ids.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { isSecretName, type Redact } from '#roles/text/secrets/redact.ts';
import type { LOG_FORMATS } from '../../node/config/sections/log.ts';
import { formatPrettyLine } from './log-line.ts';

const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'silent'] as const;

type LogFormat = (typeof LOG_FORMATS)[number];

export interface LogOptions {
  /** The lowest level that is written. Default `info`. */
  readonly level?: (typeof LOG_LEVELS)[number];
  /** 1 = standard output, 2 = standard error (default), which keeps the log apart from the output of commands. */
  readonly fd?: 1 | 2;
  /** `auto` (the default) pretty-prints on a terminal and writes JSON elsewhere. */
  readonly format?: LogFormat;
  /** Fields to add to every line, such as the name of the node. */
  readonly fields?: object;
}

export interface LogParts {
  readonly stream?: DestinationStream;
  readonly redact: Redact;
}

/** Whether the log on standard error is pretty-printed rather than JSON. */
export function isPrettyFormat(format: LogFormat = 'auto'): boolean {
  return format === 'text' || (format === 'auto' && isatty(2));
}

/**
 * Creates a logger that writes each message as one line, synchronously, so that nothing is lost when the process is
 * killed. Secrets are redacted from the serialised line, so they are found at any depth and in any string.
 */
export function createLog(options: LogOptions, { stream, redact: mask }: LogParts): Logger {
  const isText = stream === undefined && options.fd !== 1 && isPrettyFormat(options.format);
  const finish = isText
    ? (line: string) => formatPrettyLine(redactLine(line, mask))
    : (line: string) => redactLine(line, mask);
  return pino(
    {
      level: options.level ?? 'info',
      base: { pid: process.pid, ...options.fields },
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { error: describeError, err: describeError, cause: describeError },
      hooks: { streamWrite: finish },
    },
    stream ?? destination({ fd: options.fd ?? 2, sync: true }),
  );
}

const REDACTED = '[redacted]';

/** Redacts the secrets in a log line. Strings are unescaped first, because JSON escaping can hide a secret. */
function redactLine(line: string, mask: Redact): string {
  try {
    return `${JSON.stringify(redactValue(JSON.parse(line), mask))}${line.endsWith('\n') ? '\n' : ''}`;
  } catch {
    return redactText(line, mask);
  }
}

/** The fields by which people find the lines of an event. */
const LogIdsSchema = z.object({ eventId: EventIdSchema, subject: IdSchema });

function redactValue(value: unknown, mask: Redact, field = ''): unknown {
  if (typeof value === 'string') {
    const masked = redactText(value, mask);
    return masked !== value && isIdField(LogIdsSchema, [field], value) ? value : masked;
  }
  if (Array.isArray(value)) return value.map((each) => redactValue(each, mask));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      redactText(name, mask),
      isSecretField(name) && isText(each) ? REDACTED : redactValue(each, mask, name),
    ]),
  );
}

/** Names that only logs contain: request headers and request signatures. */
const LOG_SECRET_FIELD = /^(?:(?:set-)?cookie|tokens|secrets|passwords|signature|x-hub-signature(?:-256)?|mac)$/i;

function isSecretField(name: string): boolean {
  return LOG_SECRET_FIELD.test(name) || isSecretName(name);
}

/** True for a string or a list with strings. Token counts are numbers, so they are not redacted. */
function isText(value: unknown): boolean {
  return typeof value === 'string' || (Array.isArray(value) && value.some((each) => typeof each === 'string'));
}

/** Short credentials and request signatures. Outside logs, such strings are ordinary words and digests. */
const LOG_SECRET_PATTERN = /\b(Bearer +|Basic +|sha1=(?=[0-9a-f]{40})|sha256=(?=[0-9a-f]{64}))[\w.~+/=-]{1,2000}/g;

function redactText(text: string, mask: Redact): string {
  return mask(text).replace(LOG_SECRET_PATTERN, `$1${REDACTED}`);
}

function describeError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  return {
    type: error.name,
    ...(error instanceof MeshError ? { code: error.code, fix: error.fix } : 'code' in error && { code: error.code }),
    message: error.message,
    stack: error.stack,
    ...(error.cause !== undefined && { cause: describeError(error.cause) }),
  };
}
