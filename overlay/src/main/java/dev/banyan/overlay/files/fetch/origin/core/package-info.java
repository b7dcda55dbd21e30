/**
 * The rules that decide whether two HTTP responses have the same bytes: URLs, validators, cache keys, sharing and resumption, after RFC 9110
 * and RFC 9111.
 *
 * <p>Flows in: requests and response headers. Flows out: cache keys, request headers and verdicts. Must not be here: I/O, clocks, threads.
 */
@NullMarked
package dev.banyan.overlay.files.fetch.origin.core;

import org.jspecify.annotations.NullMarked;
