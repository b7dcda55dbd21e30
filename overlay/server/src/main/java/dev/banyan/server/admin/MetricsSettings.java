package dev.banyan.server.admin;

import dev.banyan.tree.config.Section;

/**
 * Settings of {@code banyan.metrics}.
 *
 * @param port 0 disables the metrics port
 */
public record MetricsSettings(String host, int port) {
    public static MetricsSettings from(Section section) {
        return new MetricsSettings(section.text("host"), section.intBetween(0, 65_535, "port"));
    }
}
