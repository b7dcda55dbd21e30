/**
 * The client of the Kubernetes API, for the pods of the Helm chart.
 *
 * <p>It accesses Kubernetes objects, and identifies the pod of a service account token. It does not handle join tokens.
 */
@NullMarked
package dev.banyan.server.identity.kubernetes;

import org.jspecify.annotations.NullMarked;
