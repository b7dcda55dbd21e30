package dev.banyan.overlay.node;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.control.HostLibraries;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Starts nodes for {@link Overlay#start}, which loads this class by name. */
public final class OverlayNodeProvider implements Function<OverlaySettings, Overlay> {
    @Override
    public Overlay apply(OverlaySettings settings) {
        return HostLibraries.<Overlay>checkAndStart(
                () -> NodeStartup.start(settings, Optional.empty(), System.getenv(), UnaryOperator.identity()));
    }
}
