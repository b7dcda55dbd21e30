/**
 * The HTTP semantics that the mirrors share: status codes, ranges, header selection, relaying, freshness, and the
 * responses stored for outages. Contains no request routing.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.common;
