/**
 * The console: the files of its page, and the sessions by which a browser uses the admin interface. Codes and cookies come in, who may do what
 * goes out. What the page shows and does goes over the paths of the admin interface, which knows this package, not the other way round.
 */
@NullMarked
package dev.banyan.server.admin.console;

import org.jspecify.annotations.NullMarked;
