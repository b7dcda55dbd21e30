package dev.banyan.server.cli.client;

import java.io.InputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response whose body the caller reads and closes.
 *
 * @param headers returns a header's value, or null if it is absent
 */
public record StreamedResponse(int status, InputStream body, Function<String, @Nullable String> headers) {}
