/**
 * Access control of the remote port, the HTTPS port through which other machines use the admin API: grants (named sets of
 * permissions), their tokens and sessions, the port's certificates, and the audit log. The node and {@code banyan access} share
 * the files of an {@link dev.banyan.server.access.AccessDirectory}. Nothing here serves HTTP.
 */
@NullMarked
package dev.banyan.server.access;

import org.jspecify.annotations.NullMarked;
