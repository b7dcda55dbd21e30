/**
 * The rules that decide whether two HTTP responses have the same bytes: URLs, validators, cache keys, sharing and
 * resumption, as specified by RFC 9110 and RFC 9111.
 *
 * <p>The inputs are requests and response headers; the outputs are cache keys, request headers and decisions. This
 * package must not use I/O, clocks or threads.
 */
@NullMarked
package dev.banyan.overlay.files.fetch.origin.core;

import org.jspecify.annotations.NullMarked;
