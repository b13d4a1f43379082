// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

/**
 * What mortise.yaml says of plugins and their listeners. While the broker starts that is what was
 * read first; a plugin that is started later gets what the file says by then, so that a changed
 * setting needs no restart of the broker. Any thread.
 */
final class CurrentConfig {
    private final BrokerOptions options;
    private volatile boolean started;

    CurrentConfig(BrokerOptions options) {
        this.options = options;
    }

    /** The plugins that are wanted from the start were started. */
    void started() {
        started = true;
    }

    /**
     * The configuration for a plugin that is about to start; may read the file.
     *
     * @throws RefusedException the file is not valid any more: file, line, what to do
     */
    BrokerConfig read() {
        if (!started || options.conf() == null) {
            return options.config();
        }
        try {
            return options.conf().config();
        } catch (ConfigException wrong) {
            throw new RefusedException(Reason.INVALID_CONFIG, String.valueOf(wrong.getMessage()));
        }
    }

    /** Reads users.yaml again. Returns what the start has read if the file is invalid now. */
    @Nullable UsersFile users() {
        try {
            return options.conf() == null ? options.users() : options.conf().users();
        } catch (ConfigException invalid) {
            return options.users();
        }
    }
}
