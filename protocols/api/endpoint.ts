import type * as z from 'zod';
import type { TokenRole } from './access.ts';
import type { Page } from './page.ts';

/**
 * One endpoint of the operator API, defined once. `daemon/web/http/routes/endpoints.ts` builds its route,
 * `daemon/commands/cli/client/client.ts` its client method, and `Handler` is the type of the function that serves it.
 */
export interface Endpoint {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** Shown in the OpenAPI description. */
  readonly summary: string;
  /** The role that a caller needs. */
  readonly access: TokenRole;
  /** An applier may call it too. */
  readonly admitsAppliers?: true;
  /** Schema of the query for a GET, of the body for a POST. */
  readonly request?: z.ZodType;
  readonly response: z.ZodType;
  /** The response is one page of a list, and the request has `pageFields`. */
  readonly paged?: true;
  /** Name of the only field of the request: client method and handler take its value instead of an object. */
  readonly argument?: string;
  /** Request field in which callers identify themselves. The server adds the identity that it has verified. */
  readonly speaker?: 'by';
  /** Status of a successful response. Default: 200. */
  readonly status?: 202;
  /** Client timeout in milliseconds. Default: 15 s. */
  readonly answerMs?: number;
  /** Secrets in the response are not redacted, because the endpoint exists to return text verbatim. */
  readonly reveals?: true;
}

export type Endpoints = Readonly<Record<string, Endpoint>>;

/** Serves an endpoint. The request is validated and has its defaults applied. */
type Handler<E extends Endpoint> = (
  ...request: HandlerArguments<E>
) => Promise<E extends PagedEndpoint ? PageOf<E> : HandlerResult<z.output<E['response']>>>;
export type Handlers<All extends Endpoints> = { readonly [Name in keyof All]: Handler<All[Name]> };

/** Calls an endpoint. */
type Call<E extends Endpoint> = (...request: CallArguments<E>) => Promise<z.output<E['response']>>;
export type Calls<All extends Endpoints> = { readonly [Name in keyof All]: Call<All[Name]> };

type PagedEndpoint = { readonly paged: true };
/** Names of the paginated endpoints. */
export type PagedName<All extends Endpoints> = {
  [Name in keyof All]: All[Name] extends PagedEndpoint ? Name : never;
}[keyof All];
export type PageOf<E extends Endpoint> = z.output<E['response']> extends readonly (infer Item)[] ? Page<Item> : never;

type HandlerArguments<E> = E extends { readonly request: infer Schema extends z.ZodType }
  ? [request: ArgumentOf<E, z.output<Schema>>]
  : [];

type CallArguments<E> = E extends { readonly request: infer Schema extends z.ZodType }
  ? Optional<ArgumentOf<E, CallInput<z.input<Schema>, z.output<Schema>>>>
  : [];

type ArgumentOf<E, Request> = E extends { readonly argument: infer Name extends keyof Request }
  ? Request[Name]
  : Request;

type Optional<Request> =
  Partial<Request> extends Request
    ? Request extends string
      ? [request: Request]
      : [request?: Request]
    : [request: Request];

/** Query flags are sent as strings; callers pass booleans. */
type CallInput<Input, Output> = {
  readonly [Name in keyof Input]:
    | Input[Name]
    | (Name extends keyof Output ? (true extends Output[Name] ? boolean : never) : never);
};

/** A handler may return a readonly array. */
type HandlerResult<Response> = Response extends readonly (infer Item)[] ? readonly Item[] : Response;

/** What a person did through the operator API. */
export interface OperatorAction {
  /** Name of the endpoint, e.g. `orderSession`. */
  readonly name: string;
  /** The authenticated caller. */
  readonly by: string;
  readonly request: unknown;
  readonly answer: unknown;
}
