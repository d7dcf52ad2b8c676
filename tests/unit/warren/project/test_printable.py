"""Names that applications choose reach neither the terminal nor the shell as commands."""

import subprocess

from warren.cli.common import print_error, print_progress, print_result
from warren.project.printable import quote_for_shell
from warren.recover.detection.unprotected import UnprotectedQueue, describe_total

NAME = "é\x1b]0;title\a\r\x9b\u202e"


def test_no_output_has_a_control_character(capsys):
    for show in (print_result, print_progress, print_error):
        show(f"first\n{NAME}")
        assert "".join(capsys.readouterr()).endswith(
            "first\n" + r"é\x1B]0;title\x07\x0D\xC2\x9B\xE2\x80\xAE" + "\n"
        )


def test_a_queues_name_starts_no_line():
    queue = UnprotectedQueue("shop/a\nHEALTHY", "classic", 1)
    assert r"a\x0AHEALTHY" in queue.describe()
    assert r"a\x0AHEALTHY" in describe_total([queue])


def test_a_shell_reads_a_quoted_name_back():
    name = f"{NAME}'\\n$HOME"
    word = quote_for_shell(name)
    assert word.isprintable()
    assert subprocess.check_output(["bash", "-c", f"printf %s {word}"]).decode() == name
