# The two commands: `make up` and `make test`. Everything is made here: .venv, .lab, .warren.
STACK ?= dev
PYTHON ?= python3
VENV := .venv
SEED := $(or $(SEED),$(shell date +%s))
WARREN := $(VENV)/bin/warren
# `warren up` tells how long the whole took, what came before it included.
STARTED := $(shell date +%s.%N)

.PHONY: up down status test test-all test-unit test-programs test-tools test-smoke test-brokers-quick test-brokers test-walk test-journey test-lab test-lab-shared test-lab-own test-lab-area \
	test-pulumi test-clouds test-newest-sdk soak bench bench-replication bench-synchronous bench-converted bench-streams bench-links bench-automatic bench-lost-broker bench-nodes bench-failover bench-failover-update bench-vhosts lint docs venv lock clean

venv: $(VENV)/.made

$(VENV)/.made: uv.lock pyproject.toml scripts/virtual_environment.py
	@echo "making the virtual environment"
	@$(PYTHON) scripts/virtual_environment.py $(VENV) dev --editable

up: venv ## bring the stack up, with its lab
	@WARREN_STARTED=$(STARTED) $(WARREN) up --stack $(STACK)

status: venv ## how it is
	@$(WARREN) status --stack $(STACK)

down: venv ## take the stack and its lab away
	@$(WARREN) down --stack $(STACK) --yes --lab

# basedpyright follows the links in warren/ only to files that it is given by name. By that path, under which
# they are imported, it reads them once. The clouds' SDKs and all else don't fit into its heap together.
TYPED = $(shell find -L __main__.py benchmarks examples provider scripts warren -name '.*' -prune -o -name '*.py' -print)
WITH_CLOUD_SDKS = $(filter examples/components/% warren/setup/new_project/template/bootstrap/% \
	warren/setup/new_project/template/components/% \
	$(foreach cloud,aws azure gcp,warren/components/$(cloud).py warren/components/clouds/$(cloud)/%),$(TYPED))

lint: venv docs ## format, lint, layers, types, links of the docs
	@$(VENV)/bin/ruff format --check .
	@$(VENV)/bin/ruff check .
	@$(VENV)/bin/lint-imports --no-cache
	@! grep -rnE --include='*.py' '^ *(from|import) tests[a-z_.]*(\.| import )test_' tests \
		|| { echo "a test module is imported: move the helper to tests/support"; false; }
	@$(VENV)/bin/basedpyright $(filter-out $(WITH_CLOUD_SDKS),$(TYPED))
	@$(VENV)/bin/basedpyright $(WITH_CLOUD_SDKS)

docs: venv ## the documentation as a site, in build/site
	@$(VENV)/bin/mkdocs build --strict

PYTEST := $(VENV)/bin/python -m pytest

# Two stages run side by side, the longest first. Tests of brokers often wait, and test-programs, which
# runs with `nice`, takes what they leave of the processors.
STAGES := $(VENV)/bin/python -m scripts.stages --jobs 2 --alone test-tools --alone test-walk --alone test-journey
FIRST_TIER := test-unit lint test-smoke

test: venv ## lint, the Python tests, and links and a failover on bare brokers
	@$(STAGES) $(FIRST_TIER)
	@echo 'left to `make test-all`, for their time: test-programs test-tools test-brokers-quick test-walk test-journey'

test-all: venv ## also whole programs under mocks, Erlang, Spin, alerts, packaging, releases, more bare brokers, a walk on a lab, and a journey with the pulumi on PATH
	@$(STAGES) test-brokers-quick test-programs $(FIRST_TIER) test-tools test-walk test-journey

# These need a toolchain, or git's history.
WITH_TOOLS := tests/erlang tests/monitoring tests/releases tests/unit/installing tests/unit/benchmarks
# These run a whole program or workflow for each case, which takes seconds in Pulumi's SDK.
WHOLE_PROGRAMS := tests/golden tests/unit/components/clouds tests/unit/components/guards tests/unit/rendered tests/unit/workflows \
	tests/unit/components/test_example_programs.py $(addprefix tests/unit/warren/,cli/test_plan.py plan/test_own_programs.py \
	plan/comparison/test_dangers.py setup/new_project/test_first_month.py)
IN_PARALLEL := -m "not soak and not engine" --numprocesses auto --dist worksteal

test-unit: venv ## the Python tests
	@$(PYTEST) tests $(addprefix --ignore ,tests/lab tests/brokers tests/clouds $(WITH_TOOLS) $(WHOLE_PROGRAMS)) $(IN_PARALLEL)

test-programs: venv ## the clouds, guards, comparisons and workflows, as whole programs under mocks
	@nice $(PYTEST) $(WHOLE_PROGRAMS) $(IN_PARALLEL)

test-tools: venv
	@$(PYTEST) $(WITH_TOOLS) $(IN_PARALLEL)

test-smoke: venv
	@$(PYTEST) -m "not soak" tests/brokers/links/test_links.py \
		tests/brokers/test_synchronous.py::test_no_confirmed_message_is_lost_with_the_primarys_disks

# Histories beside plain RabbitMQ, links through a failover, changes under a ledger, and clients of the deployed configuration.
test-brokers-quick: venv
	@$(PYTEST) -m "not soak" tests/brokers/oracle tests/brokers/links tests/brokers/changes tests/brokers/deployed/test_clients.py \
		tests/brokers/deployed/test_logins.py \
		tests/brokers/test_stream_readers.py tests/brokers/test_silent_broker.py tests/brokers/test_all_vhosts.py \
		tests/brokers/test_retained.py tests/brokers/test_stream_copies.py \
		tests/brokers/test_promotion.py::test_switchover_undoes_no_change_that_is_still_on_its_way \
		tests/brokers/test_promotion.py::test_new_messages_do_not_overtake_a_backlog_in_a_switchover \
		tests/brokers/test_discards.py::test_purges_and_deletions_end_what_was_to_be_restored \
		tests/brokers/test_discards.py::test_queues_stay_empty_that_are_purged_or_deleted_while_they_fill \
		tests/brokers/test_discards.py::test_stream_that_is_declared_again_loses_its_old_messages_in_the_old_primary \
		tests/brokers/test_rings.py tests/brokers/test_stomp_queues.py tests/brokers/test_newer_series.py \
		--ignore tests/brokers/links/test_links.py

test-brokers: venv ## the plugin and the links in bare brokers on loopback, without Kubernetes
	@$(PYTEST) tests/brokers -m "not soak"

test-walk: venv
	@$(PYTEST) tests/lab/test_walk.py

test-journey: venv
	@$(PYTEST) tests/pulumi/test_journey.py -m engine -vv --durations 0

AREAS := $(sort $(patsubst tests/lab/%/__init__.py,%,$(wildcard tests/lab/*/__init__.py)))
OWN_LABS = $(foreach area,$(AREAS),$(if $(shell grep -l own_lab tests/lab/$(area)/*.py),test-lab-own-$(area)))
# Seven brokers, or 1,000 messages a second, keep two cores busy.
UNDER_LOAD := automatic lost_broker maintenance nodes scaling synchronous upgrade
PULUMI = $(shell command -v pulumi)

test-lab: venv ## all other tests on real brokers (JOBS=2: two labs at a time), or one part: AREA=pulumi, or a folder of tests/lab
	@$(VENV)/bin/python -m scripts.stages --jobs $(or $(JOBS),1) $(UNDER_LOAD:%=--alone test-lab-own-%) \
		$(if $(AREA),test-lab-area,test-brokers test-lab-shared $(OWN_LABS) $(if $(PULUMI),test-pulumi))
	@$(if $(AREA)$(PULUMI),,$(MAKE) --no-print-directory test-pulumi)

# Most tests of the lab share one estate; `own_lab` is the mark of those that make a lab of their own.
test-lab-shared: venv
	@$(PYTEST) tests/lab -m "not own_lab and not soak"

test-lab-own: venv
	@$(PYTEST) tests/lab --ignore tests/lab/test_walk.py -m "own_lab and not soak"

# pytest exits with 5 if all such tests of the area are for `make soak`.
test-lab-own-%: venv
	@$(PYTEST) tests/lab/$* -m "own_lab and not soak" || [ $$? = 5 ]

test-lab-area: venv
	@$(if $(filter pulumi,$(AREA)),$(MAKE) --no-print-directory test-pulumi,$(PYTEST) tests/lab/$(AREA) -m "not soak")

test-pulumi: venv
	@if command -v pulumi >/dev/null; then $(PYTEST) tests/pulumi -m engine; \
	else echo "tests/pulumi: skipped, there is no pulumi on PATH (pulumi.com/docs/install)"; fi

test-clouds: venv ## the clouds' resources through the real providers, without an account
	@$(VENV)/bin/python -m tests.clouds

# In an environment of its own, so that the other targets keep the tested versions.
NEWEST := $(VENV)/newest-sdk

test-newest-sdk: ## the guards, which read internals of Pulumi's SDK, with the newest SDK that the package allows
	@$(PYTHON) scripts/virtual_environment.py $(NEWEST) dev --editable
	@$(NEWEST)/bin/uv pip install --python $(NEWEST) --upgrade-package pulumi --editable .
	@$(NEWEST)/bin/uv pip show --python $(NEWEST) pulumi
	@$(NEWEST)/bin/python -m pytest tests/unit/components/shared/test_sdk_internals.py tests/unit/components/guards \
		tests/unit/components/failover $(IN_PARALLEL)

soak: venv ## what takes longer: tests of tests, linters that are compiled, random stack files (SEED=... for the same again); on the lab watermarks in 50 random runs, every alert fired, more faults
	@echo "seed $(SEED)"
	@WARREN_SOAK=$(or $(EXAMPLES),5000) $(PYTEST) -q -s --hypothesis-seed=$(SEED) tests/unit/components/settings/test_fuzz.py
	@$(PYTEST) tests --ignore tests/lab --ignore tests/brokers --ignore tests/clouds --ignore tests/unit/components/settings/test_fuzz.py -m soak --numprocesses auto
	@$(PYTEST) tests/brokers -m soak
	@WARREN_WATERMARK_RUNS=$(or $(RUNS),50) $(PYTEST) -q tests/lab/monitoring/test_watermarks.py
	@$(PYTEST) tests/lab -m soak

bench: venv ## figures, printed, in a lab of its own (about 10 minutes); see docs/benchmarks.md
	@$(VENV)/bin/python -m benchmarks

bench-replication: venv ## the cost and the lag of replicated queues, in a lab of its own
	@$(VENV)/bin/python -m benchmarks.replication

bench-synchronous: venv ## how long the confirms of synchronous queues wait, and their rate, in a lab of its own
	@$(VENV)/bin/python -m benchmarks.synchronous

bench-converted: venv ## a converted queue beside a quorum queue and a classic one, on bare brokers (about 15 minutes)
	@$(VENV)/bin/python -m benchmarks.converted

bench-streams: venv ## a replicated stream's rate beside that of 0.11.0, on bare brokers (about 5 minutes)
	@$(VENV)/bin/python -m benchmarks.streams

bench-links: venv ## the cost of links that follow the primary, and their pause at a failover, in a lab of its own
	@$(VENV)/bin/python -m benchmarks.following_links

bench-automatic: venv ## five automatic failovers, and an hour of a bad network, in a lab of its own
	@$(VENV)/bin/python -m benchmarks.automatic

bench-lost-broker: venv ## twelve losses of one broker beside plain RabbitMQ, and 15 minutes on busy processors, in a lab of its own
	@$(VENV)/bin/python -m benchmarks.lost_broker

bench-nodes: venv ## the replacement of all nodes of a primary and of a standby, beside plain RabbitMQ, in a lab of its own (about 20 minutes)
	@$(VENV)/bin/python -m benchmarks.node_upgrade

bench-vhosts: venv ## 20 more vhosts, and a failover with them, with the real Pulumi in labs of their own (about 15 minutes)
	@$(VENV)/bin/python -m benchmarks.vhosts

bench-failover-update: venv ## a failover by the real Pulumi, with and without objects of the user's, in labs of their own
	@$(VENV)/bin/python -m benchmarks.failover_update

bench-failover: venv ## ten failovers by chance at 1,000 msg/s, one by the workflow and two by pulumi up, in labs of their own (about 30 minutes; RUNS=3 for fewer)
	@$(VENV)/bin/python -m benchmarks.failover --runs $(or $(RUNS),10)

# checkov does not install for Python 3.15 yet, so it has a lock of its own.
CHECKOV := 3.4.20

lock: venv ## uv.lock and requirements.txt, from the dependency groups of pyproject.toml
	@$(VENV)/bin/uv lock
	@echo '# Generated from uv.lock by `make lock`. Do not edit.' > requirements.txt
	@$(VENV)/bin/uv export --frozen --only-group runtime --no-header >> requirements.txt
	@echo checkov==$(CHECKOV) | $(VENV)/bin/uv pip compile - --quiet --no-config --python-version 3.14 --universal --generate-hashes \
		--no-annotate --custom-compile-command 'make lock' --output-file tests/unit/rendered/checkov.txt

clean: down ## also the virtual environment
	@rm -rf $(VENV) .warren .lab
