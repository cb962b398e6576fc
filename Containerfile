# SPDX-License-Identifier: Apache-2.0
# An image that holds the Debian package of squall:
#   docker build -t squall -f Containerfile .
#   docker run --rm --init --privileged -v "$PWD:/work" squall kinds --verify example
FROM debian:bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates dpkg-dev git
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY .ci/toolchain /tmp/toolchain
RUN /tmp/toolchain /opt/toolchain
ENV PATH=/opt/toolchain/bin:$PATH
COPY . /source
# The script installs what the build needs.
RUN SQUALL_BUILD=/build /source/squall --version && cd /build && cpack

FROM debian:bookworm-slim
COPY --from=build /build/squall_*.deb /tmp/
# With the packages of the README's two servers.
RUN apt-get update && apt-get install -y --no-install-recommends /tmp/squall_*.deb \
  && squall --packages kinds --verify example etcd \
    | xargs apt-get install -y --no-install-recommends \
  && rm -rf /tmp/squall_*.deb /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["squall"]
CMD ["run", "/usr/share/squall/scenarios/first_light.yaml"]
