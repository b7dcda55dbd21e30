package dev.banyan.overlay.origin;

import java.util.Set;

/** Stands for the default settings until the remaining callers use {@link Origin#of}. */
public final class AddressRule {
    private AddressRule() {}

    /** The default settings. */
    public static OriginSettings of(Set<String> unused) {
        return OriginSettings.defaults();
    }
}
