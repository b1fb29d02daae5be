# The binary and its packages, the three test tiers (docs/development/testing.md), and generated files.

VERSION  ?= $(shell packaging/version)
REVISION := $(shell git rev-parse HEAD 2>/dev/null || echo unknown)
# A name without a registry would refer to Docker Hub.
IMAGE    ?= localhost/kafka-retention-exporter

.PHONY: help build dist test check full vulnerabilities docs vectors image clean

build: ## the static binary
	packaging/build kafka-retention-exporter

dist: ## archives, Debian packages and checksums
	packaging/dist

test: ## quick tests that need Go alone
	go test -short ./...

check: ## lint, guards and tests with a real broker; what CI runs
	test/run

full: ## the long tests; STEPS="stories outputs" selects some
	test/full $(STEPS)

vulnerabilities: ## known vulnerabilities in what the binary calls; needs the internet
	go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 .

docs: ## regenerate the tables in docs
	go test -run '^TestManualTables$$' ./cli ./connection/clientoptions ./alerts ./advice/lowering -update

vectors: ## regenerate the test vectors with Kafka's own log class
	test/model/oracle/run.sh --out model/testdata/vectors --seed 2026 --logs 60

image: ## the container image
	docker build --build-arg VERSION=$(VERSION) --build-arg REVISION=$(REVISION) -t $(IMAGE) .

help: ## this list
	@awk -F ':.*## ' '/^[a-z]+:.*## / { printf "%-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

clean: ## remove the binary, the packages and the downloaded tools
	rm -rf kafka-retention-exporter dist .cache
