/** The node as the admin API sees it: executes requests, and converts the node's state to reports. Contains no HTTP. */
@NullMarked
package dev.banyan.server.admin.backend;

import org.jspecify.annotations.NullMarked;
