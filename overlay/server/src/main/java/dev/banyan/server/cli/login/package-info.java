/** The commands that store and remove a person's access token. */
@NullMarked
package dev.banyan.server.cli.login;

import org.jspecify.annotations.NullMarked;
