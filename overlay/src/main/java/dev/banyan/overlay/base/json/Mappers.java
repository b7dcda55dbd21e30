package dev.banyan.overlay.base.json;

import com.fasterxml.jackson.databind.ObjectMapper;

/** Holds the shared mapper. The first use initializes Jackson, which takes up to half a second. */
public final class Mappers {
    /** Uses Jackson's default configuration, so it rejects unknown fields. Must not be reconfigured. Thread-safe. */
    public static final ObjectMapper JSON = new ObjectMapper();

    private Mappers() {}
}
