/**
 * The client of the Kubernetes API, for the pods of the Helm chart.
 *
 * <p>Given a service account token, it accesses Kubernetes objects and identifies the token's pod. It does not handle join tokens.
 */
@NullMarked
package dev.banyan.server.identity.kubernetes;

import org.jspecify.annotations.NullMarked;
