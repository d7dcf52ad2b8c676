"""The tests' stack `dev`, as most tests on real brokers want it."""

import yaml

from tests.support.paths import DEV_FILE


def config_without_monitoring():
    """The config of `dev` without what watches the regions, which each run would build and wait for."""
    config = yaml.safe_load(DEV_FILE.read_text("utf-8"))["config"]
    del config["warren:monitoring"], config["warren:lab"]["monitoring"]
    return config


def skip_deregistration(config):
    """Lets brokers stop at once, as a region of one node allows. Releases before 0.7.0 lack the key."""
    config["warren:broker"]["service"]["deregistration_delay"] = "0s"
