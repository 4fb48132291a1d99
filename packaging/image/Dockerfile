# MetaStore on a base of your choice. The context is a folder with one tarball:
#   docker build -f packaging/image/Dockerfile -t metastore metastore-app/target
# The tarball must have been built on Linux, for the architecture of the image.
# The base needs glibc, libstdc++, the locale C.UTF-8 and a shell with its usual tools.
ARG BASE=docker.io/library/debian:12-slim

FROM $BASE AS unpacked
ADD metastore-*.tar.gz /unpacked/
# Nobody reads the manual inside a container.
RUN mv /unpacked/metastore-* /metastore && cd /metastore && rm -rf ./*.md docs examples packaging
# A tarball for another platform, such as that of a Mac, ends the build here.
RUN /metastore/bin/metastore version

FROM $BASE
RUN command -v wget \
    || { apt-get update && apt-get install --yes --no-install-recommends wget && rm -r /var/lib/apt/lists/*; }
# COPY keeps the times of the jars, which the start cache needs.
COPY --from=unpacked /metastore /opt/metastore
# A new volume takes the mode of its folder, so any user can create a data directory in it.
RUN mkdir -p /usr/local/bin /etc/metastore /var/lib \
    && mkdir -m 1777 /var/lib/metastore \
    && ln -s /opt/metastore/bin/metastore /usr/local/bin/metastore \
    && ln -s /opt/metastore/bin/metastore /usr/local/bin/etcd \
    && printf '%s\n' 'listen-client-urls: http://0.0.0.0:2379' 'initial-root-password-file: /run/secrets/root-password' \
      >/etc/metastore/metastore.yaml

USER 65532:65532
WORKDIR /var/lib/metastore
VOLUME /var/lib/metastore
EXPOSE 2379 2380
ENV HEALTHCHECK_URL=http://127.0.0.1:2379/readyz
HEALTHCHECK --interval=10s --timeout=10s --start-period=60s --retries=3 \
    CMD http_proxy= wget -q -O /dev/null "$HEALTHCHECK_URL"
ENTRYPOINT ["metastore"]
CMD ["serve", "--config-file=/etc/metastore/metastore.yaml"]
