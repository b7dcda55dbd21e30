/**
 * The names, paths, media types and errors of the OCI specifications, shared by the registry mirror, pushed images and
 * commands. Sends no requests.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.oci;
