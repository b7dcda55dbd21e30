/**
 * Reads, generates and updates the configuration that points container runtimes and package managers at the mirrors.
 * Works on files only, and serves no requests.
 *
 * <p>containerd's <em>hosts directory</em> ({@code config_path}) has a <em>folder</em> for each registry. A folder's {@code hosts.toml}
 * lists the <em>routes</em>, which are the servers to try, in order. Banyan's <em>entry</em> is the TOML table that
 * makes the mirror the first route.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.setup;
