import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { findPageDirectory } from '../web/dashboard/page-directory.ts';
import type { Routes } from '../web/http/app.ts';
import { createTokenResolver } from '../web/http/auth/auth.ts';
import { type Certificate, readCertificate } from '../web/http/certificate.ts';
import { DashboardPort } from '../web/http/dashboard-port.ts';
import { pageRoutes } from '../web/http/routes/page.ts';
import { signInRoutes } from '../web/http/routes/sign-in.ts';
import type { HttpServer } from '../web/http/server.ts';
import type { Access } from './access.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import { CERTIFICATE_FILE } from './node-files.ts';

/** The web page of an orchestrator, and how browsers sign in. */
export class Dashboard {
  readonly #config: Config;
  readonly #core: Core;
  /** Sign-in routes, for every server that browsers or `mindmesh ui` call. */
  readonly signIn: Routes;
  readonly page = pageRoutes(findPageDirectory());
  #port: DashboardPort | undefined;
  #upstream: HttpServer | undefined;

  constructor(config: Config, core: Core, { token, tokens, signIns, cookie }: Access) {
    this.#config = config;
    this.#core = core;
    this.signIn = signInRoutes({
      cookie,
      signIns,
      tokens,
      resolveToken: createTokenResolver({ token, tokens }),
      page: () => this.#url(),
    });
  }

  /** Returns the dashboard's own port, which fronts the orchestrator's; undefined if both are the same. */
  openPort(behind: HttpServer): DashboardPort | undefined {
    this.#upstream = behind;
    const { host, dashboard, orchestrator } = this.#config.http;
    if (dashboard.port !== 0 && dashboard.port === orchestrator.port) return undefined;
    const certificate = this.#certificate();
    this.#port = new DashboardPort(
      { address: { host, port: dashboard.port }, certificate },
      { upstream: behind, runtime: this.#core.runtime },
    );
    return this.#port;
  }

  #certificate(): (() => Promise<Certificate>) | undefined {
    const { http, node } = this.#config;
    const { certFile, keyFile, selfSigned: isSelfSigned } = http.dashboard;
    if (isSelfSigned) {
      // Loaded on demand: few nodes generate certificates.
      return async () =>
        (await import('../web/http/self-signed.ts')).loadSelfSignedCertificate(join(node.dataDir, CERTIFICATE_FILE));
    }
    if (certFile === undefined || keyFile === undefined) return undefined;
    return async () => {
      const certificate = await readCertificate(certFile, keyFile);
      this.#core.secrets.add(certificate.key);
      return certificate;
    };
  }

  #url(): string {
    const url = this.#port?.url ?? this.#upstream?.url;
    if (url !== undefined) return url;
    const orchestratorNode = this.#core.roster
      .members()
      .find(({ presence }) => presence.card.roles.includes('orchestrator'));
    const name = orchestratorNode?.presence.card.name;
    throw new MeshError('page-missing', {
      problem: 'only orchestrators serve the dashboard',
      fix: `Run \`mindmesh ui\` on ${name === undefined ? 'a node with that role' : `the node ${name}`}.`,
    });
  }
}
