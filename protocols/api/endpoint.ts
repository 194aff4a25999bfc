import type * as z from 'zod';
import type { AccessRole } from './access.ts';
import type { Page } from './page.ts';

/**
 * One endpoint of the operator API, defined once. `daemon/http/routes/endpoints.ts` makes its route,
 * `daemon/cli/client/endpoint-client.ts` its client method, and `Handler` is the type of the function that answers it.
 */
export interface Endpoint {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** Shown in the OpenAPI description. */
  readonly summary: string;
  /** The role that a caller needs. */
  readonly access: AccessRole;
  /** Schema of the query for a GET, of the body for a POST. */
  readonly request?: z.ZodType;
  readonly response: z.ZodType;
  /** The response is one page of a list, and the request has `pageFields`. */
  readonly paged?: true;
  /** Name of the only field of the request: client method and handler take its value instead of an object. */
  readonly argument?: string;
  /** Field of the request in which callers name themselves. The server completes it by what it can prove. */
  readonly speaker?: 'by';
  /** Status of a successful answer. Default: 200. */
  readonly status?: 202;
  /** How long clients wait for the answer, in milliseconds. Default: 15 s. */
  readonly answerMs?: number;
  /** The answer is not searched for secrets, because the endpoint exists to hand out text as it stands. */
  readonly reveals?: true;
}

export type Endpoints = Readonly<Record<string, Endpoint>>;

/** Answers an endpoint. The request has been checked, and has its defaults. */
type Handler<E extends Endpoint> = (
  ...request: HandlerArguments<E>
) => Promise<E extends Paged ? PageOf<E> : Answer<z.output<E['response']>>>;
export type Handlers<All extends Endpoints> = { readonly [Name in keyof All]: Handler<All[Name]> };

/** Asks an endpoint. */
type Call<E extends Endpoint> = (...request: CallArguments<E>) => Promise<z.output<E['response']>>;
export type Calls<All extends Endpoints> = { readonly [Name in keyof All]: Call<All[Name]> };

type Paged = { readonly paged: true };
/** Names of the endpoints that answer in pages. */
export type PagedName<All extends Endpoints> = {
  [Name in keyof All]: All[Name] extends Paged ? Name : never;
}[keyof All];
export type PageOf<E extends Endpoint> = z.output<E['response']> extends readonly (infer Item)[] ? Page<Item> : never;

type HandlerArguments<E> = E extends { readonly request: infer Schema extends z.ZodType }
  ? [request: ArgumentOf<E, z.output<Schema>>]
  : [];

type CallArguments<E> = E extends { readonly request: infer Schema extends z.ZodType }
  ? Optional<ArgumentOf<E, Given<z.input<Schema>, z.output<Schema>>>>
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

/** Flags of a query travel as text; callers give booleans. */
type Given<Input, Output> = {
  readonly [Name in keyof Input]:
    | Input[Name]
    | (Name extends keyof Output ? (true extends Output[Name] ? boolean : never) : never);
};

/** A handler may return a list that it does not let others change. */
type Answer<Response> = Response extends readonly (infer Item)[] ? readonly Item[] : Response;
