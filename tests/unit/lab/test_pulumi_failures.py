"""A failed test of `tests/pulumi` shows Pulumi's error."""

from tests.pulumi.failures import shorten_output

ERROR = "    error: 1 error occurred:\n    \t* metadata.managedFields must be nil\n"
WARNING = "  kubernetes:core/v1:Secret (east):\n    warning: Cluster is unreachable\n\n"


def test_the_error_shows_before_many_warnings_and_long_outputs():
    shown = shorten_output(
        f"Updating (shop):\nDiagnostics:\n  kubernetes:core/v1:ConfigMap (zone):\n{ERROR}\n"
        + WARNING * 200
        + "Outputs:\n"
        + '    ca: "text"\n  ~ epoch: 1 => 2\n' * 500
        + "\nResources:\n    1 errored\n"
    )
    assert shown.startswith(f"  kubernetes:core/v1:ConfigMap (zone):\n{ERROR}")
    assert shown.endswith("Resources:\n    1 errored\n")
    assert "epoch" not in shown
