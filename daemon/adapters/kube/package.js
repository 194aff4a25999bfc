// What is used of the package. Its own types are 23 MB: package.d.ts has these few, and tsconfig.json leaves this file out.
import * as kubernetes from '@kubernetes/client-node';

export const { createConfiguration, KubeConfig, RequestContext } = kubernetes;
