/**
 * A node as a service of its host: its systemd unit, and the user who owns its files.
 *
 * <p>This package reads systemd's environment and the attributes of files, notifies systemd, and produces advice for
 * the operator. Code that a node needs on a host without systemd does not belong here.
 */
@NullMarked
package dev.banyan.server.service;

import org.jspecify.annotations.NullMarked;
