package dev.banyan.tree.config;

import com.typesafe.config.ConfigException;

/**
 * Signals that a setting names something that is currently unusable, such as a host that does not resolve, a missing
 * file, or a certificate that is not yet valid. Unlike other configuration errors, it may go away without a change to
 * the configuration, so starting the node again is worthwhile.
 */
public final class UnavailableSettingException extends ConfigException.Generic {
    private static final long serialVersionUID = 1L;

    UnavailableSettingException(String message) {
        super(message);
    }
}
