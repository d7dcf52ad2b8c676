"""Deletes finished Jobs, as the cleaners in clusters do."""

import contextlib
import json
import threading

NO_JOBS = ("--exclude", "**warren:**$kubernetes:batch/v1:Job::**")
"""The arguments with which the workflow looks for drift."""


def delete_finished_jobs(site, region: str) -> list[str]:
    listed = json.loads(
        site.kubectl(region, "get", "jobs", "--output=json", "--request-timeout=3s")
    )
    names = [
        job["metadata"]["name"]
        for job in listed["items"]
        if {"Complete", "Failed"} & {item["type"] for item in job["status"].get("conditions", ())}
    ]
    if names:
        site.kubectl(region, "delete", "jobs", *names, "--ignore-not-found", "--request-timeout=3s")
    return names


@contextlib.contextmanager
def run_cleaner(site, regions):
    """Deletes them every few seconds until the block ends, in the regions that answer."""
    stopped = threading.Event()
    deleted = []

    def clean() -> None:
        while not stopped.wait(8):
            for region in regions:
                with contextlib.suppress(AssertionError):
                    deleted.extend(delete_finished_jobs(site, region))

    thread = threading.Thread(target=clean, daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()
    assert deleted
    print(f"the cleaner has deleted {len(deleted)} Jobs", flush=True)
