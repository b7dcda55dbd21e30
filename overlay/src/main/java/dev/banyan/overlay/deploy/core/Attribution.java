package dev.banyan.overlay.deploy.core;

/**
 * The remote client for which a node has executed a command.
 *
 * @param job empty if the client is not a CI job
 */
public record Attribution(String subject, String job) {
    public static final Attribution NONE = new Attribution("", "");
}
