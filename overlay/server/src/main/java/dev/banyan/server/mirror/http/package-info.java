/**
 * The HTTP mirror. Receives requests from package managers and other download clients. Responds with content from the
 * group where possible, and otherwise with the origin's own response. Independent of the registry mirror.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.http;
