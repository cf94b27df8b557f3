# syntax=docker/dockerfile:1
# Wattmesh node image. Build: docker build -t wattmesh .    Use: docs/guides/deployment.md
# Contains only Node.js, the bundles and native packages; runs as an unprivileged user.

FROM node:26-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
# Install scripts are disabled: native packages ship prebuilt binaries.
RUN --mount=type=cache,target=/root/.npm npm ci --ignore-scripts
COPY . .
RUN node scripts/image-files.mjs /image && chmod -R a+rX /image

FROM node:26-slim
LABEL org.opencontainers.image.title="wattmesh" \
      org.opencontainers.image.description="A peer-to-peer node for energy communities" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV NODE_ENV=production NO_COLOR=1 WATTMESH_DATA_DIR=/data WATTMESH_LOG_STDERR=true XDG_STATE_HOME=/tmp
# Remove the unused package managers.
RUN rm -rf /usr/local/lib/node_modules /usr/local/bin/npm /usr/local/bin/npx /opt/yarn* /usr/local/bin/yarn* \
 && ln -s /app/scripts/wattmesh.mjs /usr/local/bin/wattmesh \
 && install -d -o node -g node -m 0700 /data
COPY --from=build /image /app
USER node
WORKDIR /data
VOLUME /data
# Peers; JSON-RPC, dashboard, health and metrics (bound to loopback unless the configuration says otherwise).
EXPOSE 4001 8645
STOPSIGNAL SIGTERM
# Without agent:false, the check would use a proxy that the environment names.
HEALTHCHECK --interval=15s --timeout=5s --start-period=60s --retries=4 \
  CMD ["node", "-e", "http.get('http://127.0.0.1:8645/healthz',{agent:false},(r)=>process.exit(r.statusCode===200?0:1)).on('error',()=>process.exit(1))"]
ENTRYPOINT ["wattmesh"]
CMD ["start", "--set", "rpc.port=8645"]
