# The image of Lockstep. Build it in the folder of the unpacked lockstep-VERSION.tar.gz:
#   tar -c bin lib native licenses LICENSE THIRD-PARTY.txt examples/docker/Dockerfile | docker build -t lockstep -f examples/docker/Dockerfile -
FROM eclipse-temurin:25-jre-noble

# The health check needs curl, and the Helm chart also needs openssl and tini. Any user of group 0 can write the volume.
RUN apt-get update \
  && apt-get install -y --no-install-recommends curl openssl tini \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --uid 10001 --user-group --home-dir /var/lib/lockstep --shell /usr/sbin/nologin lockstep \
  && install -d -o 10001 -g 0 -m 0770 /var/lib/lockstep

COPY bin /opt/lockstep/bin
COPY lib /opt/lockstep/lib
COPY native /opt/lockstep/native
COPY licenses /opt/lockstep/licenses
COPY LICENSE THIRD-PARTY.txt /opt/lockstep/

# Other images and init containers copy lockstep-run from this path. An archive that Maven alone has built lacks the file.
RUN file=/opt/lockstep/native/$(uname -m)/lockstep-run && if [ -e "$file" ]; then install "$file" /usr/local/bin; fi

# Class caches make nodes and commands start faster. They are created here, because containers can have a read-only
# root file system, and because the training would take memory from a member. Any command creates the second cache.
RUN ln -s /opt/lockstep/bin/lockstep /usr/local/bin/lockstep && lockstep prepare \
  && LOCKSTEP_CACHE=/opt/lockstep/lib lockstep status --help > /dev/null

USER 10001:10001
WORKDIR /var/lib/lockstep
VOLUME /var/lib/lockstep
EXPOSE 8400 8500
# Docker kills a container this long after SIGTERM.
ENV LOCKSTEP_STOP_TIMEOUT=10s
# A node writes its URL to this file. A container without a node, as for backups, is healthy while it runs.
ENV LOCKSTEP_URL_FILE=/dev/shm/lockstep-url
# A node that waits for the others is alive and must not be restarted.
HEALTHCHECK --interval=10s --timeout=3s --start-period=60s \
  CMD ! grep -qsaP '(lockstep|ops[.]Main)\x00node\x00' /proc/[0-9]*/cmdline || curl -fsgk --noproxy '*' "$(cat "$LOCKSTEP_URL_FILE")/livez"
# The launcher executes the JVM in its place, so that SIGTERM reaches the node.
ENTRYPOINT ["/opt/lockstep/bin/lockstep"]
CMD ["help"]
