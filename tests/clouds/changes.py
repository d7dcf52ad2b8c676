"""What AWS' and Google's providers do about the changes of many stacks, found by two plans in all.

The first plan creates the old versions, with made-up values for what the cloud would assign, and its values
become a state. The second plans the new versions against that state. Both have only the resources that differ
and those that refer to them, since most changes leave most resources alone.
"""

from tests.clouds.translation import add_prefix, digest, prefixed

KINDS = {
    ("no-op",): "same",
    ("update",): "changed",
    ("delete", "create"): "replaced",
}
GOOGLE_IDS = {
    "google_compute_network": "global/networks",
    "google_compute_subnetwork": "regions/{region}/subnetworks",
    "google_container_cluster": "locations/{region}/clusters",
    "google_kms_key_ring": "locations/{region}/keyRings",
    "google_kms_crypto_key": "locations/{region}/keyRings/ring/cryptoKeys",
    "google_service_account": "serviceAccounts",
}
"""The provider takes these apart."""


def plan_changes(make_tofu, schemas, pairs):
    """For each name of a pair of translated stacks, what happens to its resources, by their URNs.

    A pair of one and the same stack has all of its resources planned.
    """
    old, new, fates, origins = {}, {}, {}, {}
    for name, (before, after) in pairs.items():
        touched = set(after) if before is after else _find_touched(before, after)
        fates[name] = {x.urn: "removed" for key, x in before.items() if key not in after}
        for address in touched & before.keys():
            old[prefixed(name, address)] = _fill_in(before[address], before, keep=())
        new |= add_prefix(name, {key: _fill_in(after[key], before, touched) for key in touched})
        origins |= {prefixed(name, address): (name, address) for address in touched}
    if not new:
        # OpenTofu refuses an empty configuration.
        return fates
    # Equal resources are planned once.
    firsts = {}
    twins = {
        address: firsts.setdefault(repr(resource), address) for address, resource in old.items()
    }
    tofu = make_tofu("changes")
    tofu.configure({address: old[address] for address in firsts.values()})
    created = tofu.plan()
    state = {}
    for address, twin in twins.items():
        name, own = origins[address]
        block = schemas[address.partition(".")[0]]["block"]
        state[address] = _complete(created[twin], block, own, pairs[name][0])
    tofu.configure(new)
    tofu.write_state(new, state, schemas)
    for address, change in tofu.plan("-refresh=false").items():
        kind = KINDS[tuple(change["actions"])] if address in old else "added"
        if change["before"] == change["after"]:
            kind = "same"  # The made-up state lacks the marks of sensitive values.
        fates[origins[address][0]][new[address].urn] = kind
    return fates


def _find_touched(before, after):
    touched = set()
    # A resource is registered after those that it refers to.
    for address, resource in after.items():
        was = before.get(address)
        is_same = was and (was.arguments, was.provider) == (resource.arguments, resource.provider)
        if not is_same or any(other in touched for other, _ in resource.references()):
            touched.add(address)
    return touched


def _fill_in(resource, existing, keep):
    """The resource with values in place of its references, except those to `keep`."""
    return resource.rewrite_references(
        lambda other, key: (
            f"${{{other}.{key}}}" if other in keep else _make_up(other, key, existing)
        )
    )


def _make_up(address, key, existing):
    """The value that a cloud has given to an attribute."""
    resource, type_ = existing[address], address.partition(".")[0]
    name = resource.arguments.get("name") or resource.arguments.get("account_id", digest(address))
    if key in resource.arguments:
        return _fill_in(resource, existing, keep=()).arguments[key]
    if key in (known := {**resource.provider, "latest_version": "1"}):
        return known[key]
    if key == "arn":
        return f"arn:aws:iam::123456789012:{type_}/{name}"
    if type_.startswith("aws"):
        return f"{'lt' if type_ == 'aws_launch_template' else 'id'}-{digest(address)}"
    project = resource.provider["project"]
    if key in ("email", "member"):
        return f"{'serviceAccount:' * (key == 'member')}{name}@{project}.iam.gserviceaccount.com"
    collection = GOOGLE_IDS.get(type_, "global/others").format(**resource.provider)
    return f"projects/{project}/{collection}/{name}"


def _complete(change, block, address, existing):
    """A plan's values as a state's: what was unknown is made up if others may refer to it, or else empty."""
    values = _empty_unknowns(change["after"], change["after_unknown"], block)
    referred = {
        key for item in existing.values() for other, key in item.references() if other == address
    }
    for key in (referred | {"id", "arn", "project", "latest_version"}) & values.keys():
        if change["after_unknown"].get(key) is True:
            values[key] = _make_up(address, key, existing)
    return values


def _empty_unknowns(values, unknown, block):
    filled = dict(values)
    for key, mark in unknown.items():
        if key in block.get("block_types", {}):
            inner = block["block_types"][key]["block"]
            pairs = zip(values[key], mark, strict=True) if isinstance(mark, list) else ()
            filled[key] = [_empty_unknowns(item, marks, inner) for item, marks in pairs]
        elif mark is True:
            type_ = block["attributes"][key]["type"]
            kind = type_ if isinstance(type_, str) else type_[0]
            filled[key] = {"string": "", "number": 0, "bool": None, "map": {}}.get(kind, [])
    return filled
