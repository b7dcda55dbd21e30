/**
 * The client of the Kubernetes API, for the pods of the Helm chart.
 *
 * <p>In: a service account token. Out: Kubernetes objects, and the identity of the token's pod. Must not be here: join tokens, or the steps of a pod.
 */
@NullMarked
package dev.banyan.server.identity.kubernetes;

import org.jspecify.annotations.NullMarked;
