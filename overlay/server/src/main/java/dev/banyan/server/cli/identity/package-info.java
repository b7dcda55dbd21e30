/** Commands that set up nodes, manage join tokens and revocations, and maintain the issuer: the node that signs certificates. */
@NullMarked
package dev.banyan.server.cli.identity;

import org.jspecify.annotations.NullMarked;
