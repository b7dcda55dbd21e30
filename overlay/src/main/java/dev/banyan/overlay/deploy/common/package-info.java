/** What deployments and pushed images share: storing versions, supplying them to members, and querying members. */
@NullMarked
package dev.banyan.overlay.deploy.common;

import org.jspecify.annotations.NullMarked;
