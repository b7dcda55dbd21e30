/** The mechanisms that deployments and pushed images share: versions on disk, their supply, and queries to members. */
@NullMarked
package dev.banyan.overlay.deploy.common;

import org.jspecify.annotations.NullMarked;
