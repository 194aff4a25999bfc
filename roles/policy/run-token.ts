import { hash } from 'node:crypto';

/**
 * The token by which a job's agent authenticates to the model gateway (T7). It names the job, so that a refusal can say
 * what happened to it.
 */
export function buildRunToken(job: string, secret: string): string {
  return `${job}.${secret}`;
}

/** The only form in which the token is stored. */
export function hashRunToken(token: string): string {
  return hash('sha256', token);
}

/** Returns undefined for anything but a run token. */
export function parseTokenJob(token: string): string | undefined {
  return /^(mm-[0-9a-f]{20}-\d{1,9})\.[\w-]{20,100}$/.exec(token)?.[1];
}
