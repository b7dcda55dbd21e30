package dev.banyan.spring;

import dev.banyan.overlay.OverlaySettings;

/** Changes the node's settings after the properties are applied. Beans of this type run in {@code @Order} order. */
@FunctionalInterface
public interface OverlaySettingsCustomizer {
    /** Returns the settings to use in place of the given ones, which are immutable. */
    OverlaySettings customize(OverlaySettings settings);
}
