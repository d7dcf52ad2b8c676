"""What earlier releases registered, and what today's program would do to it."""

COMMITS = {
    "0.1.0": "b3e6977",
    "0.2.0": "c265b65",
    "0.3.0": "0c26ba53",
    "0.4.0": "47a6f509",
    "0.5.0": "6043c941",
    "0.6.0": "c30f04ab",
    "0.7.0": "064967aa",
    "0.8.0": "8d7e81a3",
    "0.9.0": "e981d171",
    "0.10.0": "f20b16d7",
    "0.11.0": "14edfc7e",
}
"""Every release has a commit here, and what it stored in `kept/`: its outputs and a state."""

BASELINE = "0.11.0"
"""The oldest release whose programs and stack files are kept, and tested with today's code."""

SUPPORTED = list(COMMITS)[list(COMMITS).index(BASELINE) :]
