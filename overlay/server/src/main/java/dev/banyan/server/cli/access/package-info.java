/** {@code banyan access}: manages grants, the named sets of permissions for clients of the remote admin port. */
@NullMarked
package dev.banyan.server.cli.access;

import org.jspecify.annotations.NullMarked;
