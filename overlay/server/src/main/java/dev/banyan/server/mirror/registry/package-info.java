/**
 * The pull-through registry mirror, and the CLI's registry clients. Receives OCI distribution requests from
 * container runtimes. Responds with manifests and blobs from the group where possible, and otherwise with the
 * registry's own response. Independent of the HTTP mirror.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.registry;
