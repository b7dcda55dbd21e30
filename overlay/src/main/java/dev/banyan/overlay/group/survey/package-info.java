/**
 * Surveys of a group's tree: asks every member for its position and for the reason for it, over the control channel.
 */
@NullMarked
package dev.banyan.overlay.group.survey;

import org.jspecify.annotations.NullMarked;
