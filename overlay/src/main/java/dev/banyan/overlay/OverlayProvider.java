package dev.banyan.overlay;

/** The {@link java.util.ServiceLoader} service through which {@link Overlay#start} finds its implementation. */
public interface OverlayProvider {
    /** Starts a node; see {@link Overlay#start} for the exceptions. */
    Overlay start(OverlaySettings settings);
}
