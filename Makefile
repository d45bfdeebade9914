# Shortcuts for common commands. The POM defines the build, and `mvn verify` runs all checks.
.PHONY: build check test lint format sim

build: ## compile and package without tests
	mvn -B -DskipTests package

check: ## run all tests and checks
	mvn -B verify

test: ## unit tests only
	mvn -B test

lint: ## the formatter's check, Error Prone and NullAway, without tests
	mvn -B -DskipTests verify

format: ## rewrite every source file with google-java-format
	mvn -B -q -N verify -Dformat.mode=apply

sim: ## the simulator: SEED=7 for one traced run, SEEDS=1..2000 for many
	bin/lockstep-sim
