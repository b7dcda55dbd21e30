/**
 * The response bodies and headers of the admin API, shared by the server and the CLI. Record components name the JSON
 * fields of the released API, and must not be renamed. Contains no HTTP code.
 */
@NullMarked
package dev.banyan.server.admin.json;

import org.jspecify.annotations.NullMarked;
