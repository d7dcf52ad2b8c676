"""Renders dashboards as JSON for Grafana, with its SDK (`grafana-foundation-sdk`).

The SDK has schema 11.6, which later versions of Grafana convert. Grafana's sidecar finds the dashboards by
`LABEL`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from warren.components.prometheus.dashboards.model import Dashboard, Level, Panel, PanelKind, Row

if TYPE_CHECKING:
    from grafana_foundation_sdk.builders import dashboard as builders
    from grafana_foundation_sdk.builders import prometheus as prometheus_builders
    from grafana_foundation_sdk.builders import stat, timeseries
    from grafana_foundation_sdk.models import dashboard as models

SIDECAR_LABEL = {"grafana_dashboard": "1"}
"""The label by which the sidecar of Grafana's Helm chart finds a ConfigMap (`sidecar.dashboards.label`)."""

DATASOURCE_VARIABLE = "datasource"
"""The name of the dashboard variable that selects a region's Prometheus."""

_COLOURS = {Level.GOOD: "green", Level.WARNING: "orange", Level.BAD: "red"}
_PLAIN = "text"
_HEIGHTS = {PanelKind.NUMBERS: 4, PanelKind.LINES: 8}
_INTERVAL = "15s"
"""The same as Prometheus' scrape interval."""


def render_dashboard(dashboard: Dashboard) -> str:
    """Returns a dashboard's JSON, with sorted keys so that it is reproducible."""
    from grafana_foundation_sdk.cog.encoder import JSONEncoder

    return JSONEncoder(sort_keys=True, indent=1).encode(_build_dashboard(dashboard)) + "\n"


def dashboard_file_name(dashboard: Dashboard) -> str:
    return f"{dashboard.name}.json"


def _build_dashboard(dashboard: Dashboard) -> models.Dashboard:
    from grafana_foundation_sdk.builders import dashboard as builders

    builder = (
        builders.Dashboard(dashboard.title)
        .uid(dashboard.name)
        .description(dashboard.description)
        .tags(["warren", "rabbitmq"])
        .readonly()
        .refresh("30s")
        .time("now-1h", "now")
        .timezone("browser")
        .with_variable(_build_datasource_variable(dashboard))
    )
    for row in dashboard.rows:
        builder = builder.with_row(_build_row(row, dashboard.every_region))
        for panel in row.panels:
            builder = builder.with_panel(_build_panel(panel))
    built = builder.build()
    for variable in built.templating.list_val or [] if built.templating else []:
        # The SDK adds fields to every variable that only intervals have.
        variable.auto = variable.auto_min = variable.auto_count = None
    return built


def _build_datasource_variable(dashboard: Dashboard) -> builders.DatasourceVariable:
    """Returns the variable that selects one region's Prometheus, or all of them."""
    from grafana_foundation_sdk.builders import dashboard as builders

    builder = (
        builders.DatasourceVariable(DATASOURCE_VARIABLE).label("Prometheus of").type("prometheus")
    )
    return builder.multi(True).include_all(True) if dashboard.every_region else builder


def _build_row(row: Row, every_region: bool) -> builders.Row:
    from grafana_foundation_sdk.builders import dashboard as builders

    if every_region:
        return builders.Row(f"{row.title}: ${{{DATASOURCE_VARIABLE}:text}}").repeat(
            DATASOURCE_VARIABLE
        )
    return builders.Row(row.title)


def _build_panel(panel: Panel) -> timeseries.Panel | stat.Panel:
    from grafana_foundation_sdk.models import dashboard as models

    builder = (
        _build_time_series_panel() if panel.kind is PanelKind.LINES else _build_stat_panel(panel)
    )
    builder = (
        builder.title(panel.title)
        .description(panel.description)
        .datasource(models.DataSourceRef(type_val="prometheus", uid=f"${{{DATASOURCE_VARIABLE}}}"))
        .height(_HEIGHTS[panel.kind])
        .span(panel.width)
        .unit(panel.unit.value)
        .no_value(panel.no_data_text)
        .thresholds(_build_thresholds(panel))
        .mappings(_build_value_mappings(panel))
    )
    for number, query in enumerate(panel.queries):
        target = _build_query(query.expr, query.legend, "ABCDEFGH"[number])
        builder = builder.with_target(
            target.instant() if panel.kind is PanelKind.NUMBERS else target.range()
        )
    return builder


def _build_query(expr: str, legend: str, letter: str) -> prometheus_builders.Dataquery:
    from grafana_foundation_sdk.builders import prometheus

    return prometheus.Dataquery().expr(expr).legend_format(legend).ref_id(letter)


def _build_time_series_panel() -> timeseries.Panel:
    from grafana_foundation_sdk.builders import common, timeseries
    from grafana_foundation_sdk.models import common as models

    legend = (
        common.VizLegendOptions()
        .display_mode(models.LegendDisplayMode.LIST)
        .placement(models.LegendPlacement.BOTTOM)
        .show_legend(True)
    )
    tooltip = common.VizTooltipOptions().mode(models.TooltipDisplayMode.MULTI)
    panel = timeseries.Panel().legend(legend).tooltip(tooltip).fill_opacity(8)
    return panel.interval(_INTERVAL).axis_soft_min(0)


def _build_stat_panel(panel: Panel) -> stat.Panel:
    from grafana_foundation_sdk.builders import common, stat
    from grafana_foundation_sdk.models import common as models

    newest = common.ReduceDataOptions().calcs(["lastNotNull"]).values(False)
    builder = stat.Panel().reduce_options(newest).graph_mode(models.BigValueGraphMode.NONE)
    colour = models.BigValueColorMode.VALUE if panel.levels else models.BigValueColorMode.NONE
    return builder.color_mode(colour)


def _build_thresholds(panel: Panel) -> builders.ThresholdsConfig:
    """Returns the panel's thresholds. The first step has no value, and applies to all lower ones."""
    from grafana_foundation_sdk.builders import dashboard as builders
    from grafana_foundation_sdk.models import dashboard as models

    steps = [
        models.Threshold(value=begin if number else None, color=_COLOURS[level])
        for number, (begin, level) in enumerate(panel.levels)
    ] or [models.Threshold(value=None, color=_PLAIN)]
    return builders.ThresholdsConfig().mode(models.ThresholdsMode.ABSOLUTE).steps(steps)


def _build_value_mappings(panel: Panel) -> list[models.ValueMapping]:
    from grafana_foundation_sdk.models import dashboard as models

    if not panel.value_texts:
        return []
    options = {
        str(value): models.ValueMappingResult(text=word, index=number)
        for number, (value, word) in enumerate(panel.value_texts.items())
    }
    return [models.ValueMap(options=options)]
