/**
 * The node's side of {@code banyan image}: turns an uploaded archive into verified OCI layouts, and hands them to the
 * group's deployments. Also verifies the manifests that registry clients push.
 */
@NullMarked
package dev.banyan.server.admin.image;

import org.jspecify.annotations.NullMarked;
