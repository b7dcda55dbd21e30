/** The commands {@code deploy} and {@code deployment}. They use a node only through its admin API. */
@NullMarked
package dev.banyan.server.cli.deploy;

import org.jspecify.annotations.NullMarked;
