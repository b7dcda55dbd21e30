package dev.banyan.server.admin.json;

/**
 * A single-use login code for the web console.
 *
 * @param path the console's path with the code as its fragment, which browsers do not send to the server
 * @param validSeconds time until the code expires
 * @param readOnly whether the session will be read-only
 */
public record ConsoleCode(String path, long validSeconds, boolean readOnly) {}
