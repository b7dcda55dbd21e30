/**
 * A node as a service of its host: its systemd unit, and the user who owns its files.
 *
 * <p>In: systemd's environment and the attributes of files. Out: notifications to systemd, and advice. Must not be here: anything that a node needs on a
 * host without systemd.
 */
@NullMarked
package dev.banyan.server.service;

import org.jspecify.annotations.NullMarked;
