import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { listOf } from '../settings/type-hints.ts';

/** https://github.com/distribution/reference/blob/main/reference.go, without IPv6 addresses. */
const IMAGE_REFERENCE =
  /^(?:[A-Za-z0-9][A-Za-z0-9.-]*(?::\d+)?\/)?[a-z0-9][a-z0-9._-]*(?:\/[a-z0-9][a-z0-9._-]*)*(?::\w[\w.-]{0,127})?(?:@sha256:[0-9a-f]{64})?$/;

export const ImageSchema = z
  .string()
  .trim()
  .max(400, { error: 'is longer than 400 characters', abort: true })
  .regex(IMAGE_REFERENCE, 'is not an image like ruby:3.4 or ghcr.io/acme/tests:1');

export const MAX_SERVICES = 5;
/** The user of the Debian variants of the official images for PostgreSQL, MySQL, MariaDB, MongoDB and Redis. */
const DEFAULT_SERVICE_USER = 999;

/** YAML reads `5` and `true` as a number and a boolean. */
const text = z.preprocess((value) => (/^(?:number|boolean)$/.test(typeof value) ? String(value) : value), z.string());

const ServiceSchema = z.strictObject({
  image: ImageSchema.describe('The image of the service.'),
  port: z
    .int('is required: the port on which the service listens, like 5432')
    .min(1)
    .max(65_535)
    .describe('The tests start when this port accepts connections on `localhost`.'),
  env: z
    .record(z.string().regex(/^[A-Za-z_][\w.-]*$/, 'is not the name of a variable'), text)
    .prefault({})
    .describe('The environment variables of the service.'),
  args: listOf(text).prefault([]).describe('Arguments that replace the image’s command, and follow its entry point.'),
  user: z
    .int()
    .min(1, 'must not be root')
    .max(2_147_483_647)
    .default(DEFAULT_SERVICE_USER)
    .describe('The numeric id of the user that runs the service. It must not be root.'),
});
/** A server that runs beside a repository's tests. */
export type TestService = z.infer<typeof ServiceSchema>;

/** Also accepts services by name, as GitHub Actions and Compose write them. */
export const ServicesSchema = z.preprocess(
  (value) => (isObject(value) && !('image' in value) ? Object.values(value) : value),
  listOf(ServiceSchema)
    .refine((all) => all.length <= MAX_SERVICES, `has more than ${MAX_SERVICES} services`)
    .prefault([]),
);
