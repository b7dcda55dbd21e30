/** The node's side of {@code banyan image}: turns an uploaded archive into verified OCI layouts, and hands them to the group's deployments. */
@NullMarked
package dev.banyan.server.admin.image;

import org.jspecify.annotations.NullMarked;
