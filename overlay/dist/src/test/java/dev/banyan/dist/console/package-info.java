/** The console's page in a real browser; left out where none is installed. */
package dev.banyan.dist.console;
