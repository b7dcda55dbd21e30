/**
 * The checks of {@code banyan doctor}: settings, certificates, ports, directories and connectivity of one node, and the
 * sites and versions of its group's members.
 */
@NullMarked
package dev.banyan.server.daemon.doctor;

import org.jspecify.annotations.NullMarked;
