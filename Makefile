# Shortcuts for common commands. The POM defines the build, and `mvn verify` and .ci/run run the tests.
.PHONY: help one build lint format sim docs release

build: ## compile and package without tests
	mvn -B -DskipTests package

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-11s %s\n", $$1, $$2 }' Makefile

one: ## one test class or method: T=FailoverIT, T=KvTest#method; ARGS go to Maven
	@.ci/one '$(T)' $(ARGS)

lint: ## the formatter's check, Error Prone, NullAway, ruff, mypy, RuboCop, gofmt, go vet, tsc, ESLint, Prettier, shellcheck and actionlint
	.ci/lint

format: ## rewrite every Java file with google-java-format
	mvn -B -q -N validate dependency:copy@fetch-formatter exec:exec@format -Dformat.mode=apply

sim: ## the simulator: SEED=7 for one traced run, SEEDS=1..2000 for many
	bin/lockstep-sim

docs: ## build the manual as a site in target/site; needs micromamba
	packaging/site/build

release: ## write the packages of the last commit to dist/; GPG_KEY=ID signs them
	packaging/release
