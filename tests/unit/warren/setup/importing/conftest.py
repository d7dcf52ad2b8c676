"""Fixtures of the tests of `warren import`."""

import os

import pytest
import yaml


@pytest.fixture(autouse=True)
def no_clusters(monkeypatch):
    monkeypatch.setenv("KUBECONFIG", os.devnull)


@pytest.fixture
def write(tmp_path):
    def write(*documents, name=None):
        path = tmp_path / (name or f"{len([*tmp_path.iterdir()])}.yaml")
        is_text = isinstance(documents[0], str)
        path.write_text(documents[0] if is_text else yaml.safe_dump_all(documents))
        return path

    return write
