# Shortcuts for common commands. The POM defines the build, and `mvn verify` runs the checks.
.PHONY: help quick one build check check-long test lint format sim release

build: ## compile and package without tests
	mvn -B -DskipTests package

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-11s %s\n", $$1, $$2 }' Makefile

quick: ## the tests that need no node process, browser or long simulation
	mvn -B test -Dspring.skip -DexcludedGroups=slow

one: ## one test class or method: T=FailoverIT, T=KvTest#method; ARGS go to Maven
	@.ci/one '$(T)' $(ARGS)

check: ## run the tests and checks
	mvn -B verify

check-long: ## the same, and the slowest process tests
	mvn -B verify -Dtests.long

test: ## unit tests only
	mvn -B test

lint: ## the formatter's check, Error Prone and NullAway, without tests
	mvn -B -DskipTests verify

format: ## rewrite every source file with google-java-format
	mvn -B -q -N verify -Dformat.mode=apply

sim: ## the simulator: SEED=7 for one traced run, SEEDS=1..2000 for many
	bin/lockstep-sim

release: ## write the packages of the last commit to dist/; GPG_KEY=ID signs them
	packaging/release
