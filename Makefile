# Every target has a line behind ## that `make help` prints.
SHELL := /bin/sh
.DEFAULT_GOAL := help

GO        ?= go
LINT_VER  := v2.15.0
LINT      := bin/golangci-lint-$(LINT_VER)
SUM_VER   := v1.13.0
SUM       := bin/gotestsum-$(SUM_VER)
NFPM_VER  := v2.48.0
NFPM      := bin/nfpm-$(NFPM_VER)
BIN       ?= bin
IMAGE     ?= narad
PREFIX    ?= /usr/local
PACKAGES  ?= bin/packages
PLATFORMS ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64
SEED      ?= 1
SCENARIOS ?= scenarios
COUNT     ?= 500
DESCRIBED := $(shell git describe --tags --match 'v[0-9]*' --always --abbrev=12 --dirty=+dirty 2>/dev/null)
LDFLAGS   := -s -w -X narad.example/narad/release.described=$(DESCRIBED)

export CGO_ENABLED

.PHONY: help build test test-again lint fmt chaos chaos-all matrix chaos-sim chaos-process chaos-container mutants explore soak bench guide demo demo-down clean
.PHONY: upgrade install package image

help: ## Print the targets.
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  %-16s %s\n", $$1, $$2}'

build: CGO_ENABLED = 0
build: ## Build bin/narad and bin/chaos as static binaries, and bin/narad-chaos, which tests of two releases run.
	@mkdir -p bin
	$(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/narad ./narad/cmd/narad
	$(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/chaos ./harness/cmd/chaos
	$(GO) build -trimpath -tags chaos -ldflags '$(LDFLAGS)' -o bin/narad-chaos ./narad/cmd/narad

test: ## Run all tests with the race detector where a C compiler is there.
	@if command -v gcc >/dev/null 2>&1; then CGO_ENABLED=1 $(GO) test -race -timeout 10m ./...; else CGO_ENABLED=0 $(GO) test -timeout 10m ./...; fi

test-again: $(SUM) ## As test, but a test that fails is run by itself up to twice more, and named as flaky if it passes then. No race, panic or leak is forgiven.
	@rm -f bin/flaky.txt bin/tests.json
	@if command -v gcc >/dev/null 2>&1; then race=-race; export CGO_ENABLED=1; else race=; export CGO_ENABLED=0; fi; \
	$(SUM) --format standard-quiet --packages ./... --rerun-fails=2 --rerun-fails-max-failures=3 --rerun-fails-abort-on-data-race \
		--rerun-fails-run-root-test --rerun-fails-report bin/flaky.txt --jsonfile bin/tests.json -- $$race -timeout 10m
	@if grep -q 'found unexpected goroutines' bin/tests.json; then echo 'a package leaves goroutines, see above'; exit 1; fi
	@if [ -s bin/flaky.txt ]; then echo 'flaky tests, each is a defect to mend:'; cat bin/flaky.txt; fi

lint: $(LINT) ## Check formatting, vet and the strict linters.
	@test -z "$$(gofmt -l narad harness scenarios faults fakes reports)" || { echo 'not formatted, run make fmt:'; gofmt -l narad harness scenarios faults fakes reports; exit 1; }
	$(GO) vet ./...
	$(LINT) run ./...

fmt: ## Format the code.
	gofmt -w narad harness scenarios faults fakes reports

$(LINT):
	@mkdir -p bin/new
	GOBIN="$(CURDIR)/bin/new" $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(LINT_VER)
	mv bin/new/golangci-lint $(LINT)

$(SUM):
	@mkdir -p bin/new
	GOBIN="$(CURDIR)/bin/new" $(GO) install gotest.tools/gotestsum@$(SUM_VER)
	mv bin/new/gotestsum $(SUM)

chaos: build ## The main job: play as many scenarios as it takes to meet each promise, fault, answer and judge (or all of SCENARIOS=...) and write the report.
	bin/chaos run --backend auto --retry-inconclusive 1 --seed $(SEED) $(if $(filter scenarios,$(SCENARIOS)),--few) $(SCENARIOS)

chaos-all: build ## Play every scenario, on real clusters wherever it runs there, and every cell of the matrix of the sender: for the night.
	bin/chaos run --backend auto --retry-inconclusive 1 --matrix all --seed $(SEED) scenarios

matrix: build ## Run every cell of the matrix of the sender in virtual time.
	bin/chaos run --backend sim --matrix all --seed $(SEED) scenarios/matrix

chaos-sim: build ## Run the scenarios in virtual time, in one process.
	bin/chaos run --backend sim --seed $(SEED) scenarios

chaos-process: build ## Run the scenarios on local processes.
	bin/chaos run --backend process --seed $(SEED) scenarios

chaos-container: build ## Run the scenarios on containers.
	bin/chaos run --backend container --seed $(SEED) scenarios

upgrade: build ## Build an earlier commit, and upgrade two clusters of it node by node under load, and back: two minutes.
	harness/upgrade/build e6c3e39
	bin/chaos run --backend process --retry-inconclusive 1 --seed $(SEED) --out reports/out/upgrade harness/upgrade

mutants: build ## Plant one bug at a time and fail unless a scenario catches it (PART=1/2 for half of them).
	bin/chaos mutants $(if $(PART),--part $(PART))

explore: build ## Run random schedules in virtual time and shrink what fails (COUNT=500 SEED=1, or FOR=5m).
	bin/chaos explore $(if $(FOR),--for $(FOR),--count $(COUNT)) --seed $(SEED)

soak: build ## Play random rounds on real clusters for hours (FOR=8h SEED=1); report in reports/out/soak/latest.
	bin/chaos soak --backend auto --for $(or $(FOR),8h) --seed $(SEED)

bench: build ## Measure throughput against the floor of the same run.
	bin/chaos bench

guide: build ## Run every command of docs/operate.md, docs/links.md and docs/api.md on this machine: two minutes.
	harness/demo/guide

demo: build ## Start two clusters, toxiproxy and a running link with docker compose.
	harness/demo/up

demo-down: ## Stop the demo and remove what it made.
	harness/demo/down

install: ## Install what make build made (else build it) into PREFIX/bin, PREFIX=/usr/local; DESTDIR stands before it.
	@test -x '$(BIN)/narad' && test -x '$(BIN)/chaos' || $(MAKE) build
	install -d '$(DESTDIR)$(PREFIX)/bin'
	install -m 755 '$(BIN)/narad' '$(BIN)/chaos' '$(DESTDIR)$(PREFIX)/bin'

package image: export LDFLAGS := $(LDFLAGS)
package: export NFPM := $(NFPM)
package: $(NFPM) ## Pack both programs for each of PLATFORMS, with .deb for linux, into PACKAGES=bin/packages.
	@narad/deploy/package $(PACKAGES) $(PLATFORMS)

$(NFPM):
	@mkdir -p bin/new
	GOBIN="$(CURDIR)/bin/new" $(GO) install github.com/goreleaser/nfpm/v2/cmd/nfpm@$(NFPM_VER)
	mv bin/new/nfpm $(NFPM)

image: ## Build the broker's image, IMAGE=narad, with docker.
	@narad/deploy/image/build $(IMAGE)

clean: ## Remove what was built and reported.
	rm -rf bin reports/out
