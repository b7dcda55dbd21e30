package dev.banyan.tree.config;

import com.typesafe.config.ConfigException;

/**
 * A setting names something that cannot be used at present: a host that does not resolve, a missing file, a certificate that is not yet
 * valid. Unlike other errors in settings, this one may pass without a change to the configuration, so another start is worthwhile.
 */
public final class UnavailableSettingException extends ConfigException.Generic {
    private static final long serialVersionUID = 1L;

    UnavailableSettingException(String message) {
        super(message);
    }
}
