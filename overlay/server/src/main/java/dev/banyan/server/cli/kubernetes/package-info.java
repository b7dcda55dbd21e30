/** The commands that the pods of the Helm chart run. */
@NullMarked
package dev.banyan.server.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
