/**
 * One group on one node: its streaming actor, its sessions and its tree links, around a {@link dev.banyan.overlay.group.core.GroupCore}.
 *
 * <p>Features call the group through {@link dev.banyan.overlay.group.GroupContext} and are called through
 * {@link dev.banyan.overlay.group.GroupFeatures}. Protocol rules and feature logic belong elsewhere.
 */
@NullMarked
package dev.banyan.overlay.group;

import org.jspecify.annotations.NullMarked;
