/** Tests of the registry on the remote port. */
package dev.banyan.server.registry;
