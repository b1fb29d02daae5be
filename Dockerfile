# Multi-arch build: docker buildx build --platform=linux/amd64,linux/arm64 .
# The build cross-compiles and is reproducible; test/release/image checks that without a container engine.
FROM --platform=$BUILDPLATFORM golang:1.27.5 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG VERSION=unknown
ARG REVISION=unknown
ARG TARGETOS
ARG TARGETARCH
RUN CGO_ENABLED=0 GOOS=${TARGETOS} GOARCH=${TARGETARCH} go build -trimpath -buildvcs=false \
    -ldflags "-s -w -X github.com/prometheus/common/version.Version=${VERSION} -X github.com/prometheus/common/version.Revision=${REVISION}" \
    -o /out/kafka-retention-exporter .
RUN GOOS=${TARGETOS} GOARCH=${TARGETARCH} sh packaging/licenses >/out/THIRD_PARTY_LICENSES
RUN mkdir /out/state

FROM gcr.io/distroless/static-debian13:nonroot
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="kafka-retention-exporter" \
      org.opencontainers.image.description="Forecasts when Kafka's retention deletes records that consumer groups have not read yet" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.base.name="gcr.io/distroless/static-debian13:nonroot"
COPY LICENSE /LICENSE
COPY --from=build /out/THIRD_PARTY_LICENSES /THIRD_PARTY_LICENSES
COPY --from=build /out/kafka-retention-exporter /bin/kafka-retention-exporter
# The directory of the state file. A new volume that is mounted here gets its owner.
COPY --from=build --chown=65532:65532 /out/state /var/lib/kafka-retention-exporter
# Unlike the variable of --state.file, this one does not override a configuration file.
ENV STATE_DIRECTORY=/var/lib/kafka-retention-exporter
VOLUME /var/lib/kafka-retention-exporter
# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 65532:65532
EXPOSE 10059
ENTRYPOINT ["/bin/kafka-retention-exporter"]
