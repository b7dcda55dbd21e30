/**
 * The web console's static files, login codes and sessions. The page gets all its data from the admin API, whose routes
 * use this package.
 */
@NullMarked
package dev.banyan.server.admin.console;

import org.jspecify.annotations.NullMarked;
