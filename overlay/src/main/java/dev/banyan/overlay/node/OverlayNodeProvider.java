package dev.banyan.overlay.node;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayProvider;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.control.HostLibraries;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Starts nodes for {@link Overlay#start}; named in {@code META-INF/services}. */
public final class OverlayNodeProvider implements OverlayProvider {
    @Override
    public Overlay start(OverlaySettings settings) {
        return HostLibraries.<Overlay>checkAndStart(
                () -> NodeStartup.start(settings, Optional.empty(), System.getenv(), UnaryOperator.identity()));
    }
}
