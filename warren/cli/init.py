"""`warren init`."""

from __future__ import annotations

from pathlib import Path

from warren.cli import new_project
from warren.cli.common import Cwd, NewStackName, print_progress, print_result
from warren.cli.new_project import (
    DOMAIN,
    AllowedSources,
    Cloud,
    Components,
    Domain,
    Image,
    Kubeconfig,
    RegionContexts,
    ServiceType,
)
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command


def init(
    cloud: Cloud = "existing",
    components: Components = None,
    region: RegionContexts = None,
    allow: AllowedSources = None,
    domain: Domain = DOMAIN,
    kubeconfig: Kubeconfig = None,
    image: Image = "",
    service_type: ServiceType = "",
    stack: NewStackName = "dev",
    cwd: Cwd = Path(),
) -> None:
    """Start a project: the README's program, a dev and a prod stack, a unit test, and workflows for GitHub.

    Without --cloud, the stack fits the clusters of your kubeconfig. The command reads their nodes, storage
    classes and load balancers, and changes nothing there. Without --region it uses the kubeconfig's one or
    two contexts. With --cloud, the folder bootstrap has a program that creates the state's bucket and the
    pipeline's roles. Other stack files are samples. Files that exist are kept. Exit codes: 0 success; 2
    invalid arguments.

    Example: warren init --region east=kind-east --region west=kind-west
    """
    from warren.components.settings.validation.model import format_key_path
    from warren.project import stack_text
    from warren.setup.new_project import project
    from warren.setup.new_project.contexts import choose_contexts
    from warren.setup.new_project.files import STACKS, build_project_files, check_cloud
    from warren.setup.new_project.own_program import (
        convert_remarks,
        fits_components,
        place_clusters_module,
        use_components,
    )
    from warren.setup.new_project.requirements import find_origin
    from warren.setup.new_project.stack import (
        NewStackOptions,
        Remarks,
        build_starter_settings,
        survey_clusters,
    )

    check_cloud(cloud)
    directory = cwd.resolve()
    if components is None:
        components = fits_components(directory)
    file, schema = project.stack_file_path(directory, stack), project.schema_comment(directory)
    has_options = any((region, allow, kubeconfig, image, service_type, domain != DOMAIN))
    if cloud != "existing" and (has_options or stack not in STACKS):
        raise WarrenError(
            f"--cloud {cloud} writes samples of the stacks dev and prod, and takes no option but --cwd, "
            "--components and --stack-file.",
            "Leave out the other options, and edit the stack files afterwards.",
            2,
        )
    origin = find_origin()
    files = build_project_files(cloud, origin, schema)
    samples = [f"Pulumi.{name}.yaml" for name in STACKS]
    remarks: Remarks = {}
    if cloud == "existing" and not file.exists():
        command = suggest_command("warren init")
        contexts = choose_contexts(region or [], kubeconfig, directory, command)
        clusters = survey_clusters(contexts, directory, print_progress)
        target = NewStackOptions(contexts, domain, clusters, allow or (), image, service_type)
        values, remarks = build_starter_settings(target, stack)
        files[file.name] = stack_text.format_stack_file(values, remarks, schema).encode()
        samples = [name for name in samples if name != file.name]
    if components:
        remarks = convert_remarks(remarks)
        files = use_components(files, cloud, {file.name: remarks})
        files = place_clusters_module(directory, files, cloud)
    files, bootstrap = project.place_bootstrap(directory, files, cloud)
    written = project.write_named_project(directory, files, cloud)
    new_project.print_written_files(written)
    for name in filter(written.get, samples):
        print_result(f"{name} is a sample: write your own clusters and addresses.")
    if not written["requirements.txt"]:
        lines = files["requirements.txt"].decode().splitlines()
        print_result("The workflows need these lines in requirements.txt:\n  " + "\n  ".join(lines))
    if not origin.is_shared:
        print_result(new_project.UNSHARED_ORIGIN)
    if not written.get(file.name):
        print_result("For a new stack, choose another --stack or --cwd.")
        return
    if notes := [f"  {format_key_path(loc)}: {text}" for loc in remarks for text in remarks[loc]]:
        print_result("\n".join([f"In {file.name}:", *notes]))
    _print_next_step(cloud, bootstrap, components=components)


def _print_next_step(cloud: str, bootstrap: str, *, components: bool) -> None:
    if cloud == "existing" and components:
        print_result(f"Next: {suggest_command('pulumi up')}, which offers to create the stack.")
    elif cloud == "existing":
        new_project.print_next_commands()
    else:
        page = suggest_command("warren docs clouds")
        print_result(f"Next: follow 'First deployment' in `{page}`, which runs {bootstrap}/.")
