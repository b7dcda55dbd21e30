package dev.banyan.bench.simulate.report;

import java.util.List;
import java.util.stream.Collectors;

/** A self-contained HTML page of plots. */
public final class PlotPage {
    static final String END = "</html>\n";

    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>TITLE</title>
            <style>
            :root { color-scheme: light dark; --page: #fcfcfb; --ink: #1c1c1a; --soft: #5d5c58; --rule: #e4e3df; --c1: #2563c9; --c2: #c2570c; --c3: #14804a; --c4: #a2339b; }
            @media (prefers-color-scheme: dark) {
              :root { --page: #191918; --ink: #f1f0ec; --soft: #a9a8a2; --rule: #373632; --c1: #6ea8ff; --c2: #f29d5b; --c3: #4fc98b; --c4: #e58bdd; }
            }
            body { margin: 2rem auto; max-width: 76rem; padding: 0 1rem; background: var(--page); color: var(--ink); font: 15px/1.5 system-ui, sans-serif; }
            h1 { font-size: 1.5rem; margin-bottom: 0; }
            p { color: var(--soft); max-width: 60rem; }
            .plots { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 28rem), 1fr)); gap: 1.5rem; }
            svg { width: 100%; height: auto; }
            svg text { fill: var(--soft); font: 12px system-ui, sans-serif; }
            svg text.title { fill: var(--ink); font-size: 15px; font-weight: 600; }
            .grid { stroke: var(--rule); }
            .line { fill: none; stroke-width: 2; stroke-linejoin: round; }
            polyline.c1 { stroke: var(--c1); } polyline.c2 { stroke: var(--c2); } polyline.c3 { stroke: var(--c3); } polyline.c4 { stroke: var(--c4); }
            rect.c1, circle.c1 { fill: var(--c1); } rect.c2, circle.c2 { fill: var(--c2); } rect.c3, circle.c3 { fill: var(--c3); } rect.c4, circle.c4 { fill: var(--c4); }
            .table { overflow-x: auto; }
            table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
            th, td { padding: .15rem .8rem; border-bottom: 1px solid var(--rule); text-align: right; white-space: nowrap; }
            th:first-child { text-align: left; font-weight: 400; }
            code { white-space: pre-wrap; }
            </style>
            """;

    private PlotPage() {}

    /** Returns a page with the command, its plots and its text report. */
    public static String of(String title, String command, List<Plot> plots, List<String> report) {
        return upToEndOfPlots(title, title, command, plots) + reportAndEnd(report);
    }

    /** Like {@link #of(String, String, List, List)}, with a timeline above the plots. */
    public static String of(String title, String command, Lanes timeline, List<Plot> plots, List<String> report) {
        return headAndHeading(title, title, command) + timeline.svg() + grid(plots) + reportAndEnd(report);
    }

    private static String reportAndEnd(List<String> report) {
        return "<pre class=\"table\">" + Svg.escaped(String.join("\n", report)) + "</pre>\n" + END;
    }

    static String upToEndOfPlots(String title, String heading, String command, List<Plot> plots) {
        return headAndHeading(title, heading, command) + grid(plots);
    }

    private static String headAndHeading(String title, String heading, String command) {
        return HEAD.replace("TITLE", Svg.escaped(title)) + "<h1>" + Svg.escaped(heading) + "</h1>\n<p><code>"
                + Svg.escaped(command) + "</code></p>\n";
    }

    private static String grid(List<Plot> plots) {
        return plots.stream().map(Plot::svg).collect(Collectors.joining("", "<div class=\"plots\">\n", "</div>\n"));
    }
}
