package dev.banyan.server.admin.json;

/**
 * What opens the console once.
 *
 * @param path address of the console on this interface, with the code behind {@code #}, where browsers keep it to themselves
 * @param validSeconds how long it can be used
 * @param readOnly whether that console changes nothing
 */
public record ConsoleCode(String path, long validSeconds, boolean readOnly) {}
