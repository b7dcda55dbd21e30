/** The types in which a feature declares its routes on the remote port, each with the rule that guards it. */
@NullMarked
package dev.banyan.server.access.http;

import org.jspecify.annotations.NullMarked;
