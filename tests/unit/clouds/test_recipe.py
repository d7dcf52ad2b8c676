"""A further cloud touches only the files that the recipe in CONTRIBUTING.md names."""

import ast
import re
from pathlib import Path

from tests.support.pages import read_section

ROOT = Path(__file__).parents[3]
CLOUD_WORDS = {"aws", "azure", "gcp", "eks", "aks", "gke", "s3", "gcs", "awskms", "gcpkms"}
OWN_FILE = re.compile(r"\b(aws|azure|gcp)(\b|_)")

NOT_FOR_A_NEW_CLOUD = {
    "components/guards/access_entries.py": "names that earlier releases gave",
    "components/state/deployed.py": "types that earlier releases had",
    "warren/comparison/renames.py": "names that earlier releases gave",
    "warren/cli/docs.py": "pages that earlier releases had",
    "warren/cli/app.py": "lists the command aws-policy",
    "warren/importing/regional_values.py": "recognizes values in other tools' files",
    "warren/scaffold/survey.py": "recognizes providers of existing clusters",
}


def list_code_words(source: str) -> set[str]:
    """Returns the words of names, imports and strings, but not of comments and of sentences."""
    texts = [
        value
        for node in ast.walk(ast.parse(source))
        for _, value in ast.iter_fields(node)
        if isinstance(value, str) and " " not in value
    ]
    return {word.lower() for word in re.findall(r"[A-Z]?[a-z0-9]+|[A-Z0-9]+", " ".join(texts))}


def list_files_that_name_a_cloud() -> set[str]:
    """Returns those outside the clouds' own folders."""
    hint = re.compile("|".join(CLOUD_WORDS), re.I)
    return {
        path
        for folder in ("components", "policies", "provider", "scripts", "warren")
        for file in (ROOT / folder).rglob("*.py")
        if not OWN_FILE.search(path := file.relative_to(ROOT).as_posix())
        and hint.search(source := file.read_text("utf-8"))
        and CLOUD_WORDS & list_code_words(source)
    }


def test_cloud_in_a_table_or_a_name_is_found_and_one_in_a_sentence_is_not() -> None:
    assert CLOUD_WORDS & list_code_words('DRIVERS = ["ebs.csi.aws.com"]\nclass GkeNodes: ...') == {
        "aws",
        "gke",
    }
    assert not CLOUD_WORDS & list_code_words('"""As on AWS."""\nweeks = "breaks"  # on Azure')


def test_no_file_names_a_cloud_unless_the_recipe_names_the_file() -> None:
    recipe = re.findall(r"`([\w./-]+)`", read_section("CONTRIBUTING.md", "A cloud"))
    omitted = {
        path
        for path in list_files_that_name_a_cloud()
        if path not in recipe
        and not (path.startswith("policies/rules/") and "policies/rules/" in recipe)
    }
    assert omitted == set(NOT_FOR_A_NEW_CLOUD)
