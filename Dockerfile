# docker build --tag mindmesh:VERSION .
# docker build --tag mindmesh-agent:VERSION --target agent .
#
# scripts/build/images defines both images. This file runs it on Debian, and copies the one layer that it writes.
# test/host/dockerfile.test.ts compares the settings of the final stages with that definition.

# Debian or Ubuntu, with npm and Node 26 or newer. The images get the Node that scripts/build/packages/pinned-node.js
# names: that of the base if it is the same, or else a download.
ARG BASE=docker.io/library/node:26.15.1-bookworm-slim

FROM ${BASE} AS sources
RUN export DEBIAN_FRONTEND=noninteractive \
 && apt-get update \
 && apt-get upgrade --yes \
 && apt-get install --yes --no-install-recommends ca-certificates git libatomic1 openssh-client
WORKDIR /src
COPY package.json package-lock.json ./
RUN npm ci --include=dev --ignore-scripts --no-audit --no-fund && rm -rf ~/.npm
COPY . .

FROM sources AS agent-files
RUN npm run image -- agent --out image.tar \
 && mkdir /image && tar -xOf image.tar layer.tar | tar -xC /image \
 && rm -rf image.tar ~/.cache ~/.npm

FROM scratch AS agent
COPY --from=agent-files /image /
ENV PATH=/opt/agents/node_modules/.bin:/usr/local/bin:/usr/bin:/bin
WORKDIR /
USER 1000:1000
ENTRYPOINT ["/bin/bash"]

FROM sources AS daemon-files
RUN npm run image -- daemon --out image.tar \
 && mkdir /image && tar -xOf image.tar layer.tar | tar -xC /image \
 && rm -rf image.tar ~/.cache ~/.npm

# The last stage is the default target.
FROM scratch AS daemon
COPY --from=daemon-files /image /
ENV PATH=/usr/local/bin:/usr/bin:/bin MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072 MINDMESH_DATA_DIR=/var/lib/mindmesh
WORKDIR /
USER 1000:1000
HEALTHCHECK --interval=30s --timeout=10s --start-period=30s --retries=3 CMD ["/usr/local/bin/mindmesh", "status"]
ENTRYPOINT ["/usr/local/bin/node", "/opt/mindmesh/mindmesh.js"]
