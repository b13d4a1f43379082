// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.PluginSection;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Supplies the settings of plugins and their listeners from mortise.yaml. During broker startup,
 * these are the settings that were read first. A plugin that starts later gets the file's current
 * contents, so a changed setting needs no broker restart. Thread-safe.
 */
public final class CurrentConfig {
    private final BrokerOptions options;
    private volatile boolean started;
    private volatile Consumer<BrokerConfig> observer = _ -> {};

    CurrentConfig(BrokerOptions options) {
        this.options = options;
    }

    /** Called when the initial plugins have been started. */
    void started() {
        started = true;
    }

    /**
     * Returns the configuration for a plugin that is about to start. May read the file.
     *
     * @throws RefusedException if the file is no longer valid; the message has the file, the line
     *     and the remedy
     */
    BrokerConfig read() {
        BrokerConfig config = started ? readFile() : options.config();
        observer.accept(config);
        return config;
    }

    /**
     * Passes the initial configuration, and each one that {@link #read} returns, to an observer.
     */
    void observe(Consumer<BrokerConfig> observer) {
        this.observer = observer;
        observer.accept(options.config());
    }

    /** The keys of an object store can be replaced on passive nodes too. */
    PluginSection plugin(String id) {
        boolean isStore = id.equals("storage-" + options.config().remoteStorage().store());
        return (isStore ? readFile() : read()).plugin(id);
    }

    private BrokerConfig readFile() {
        if (options.conf() == null) {
            return options.config();
        }
        try {
            return options.conf().config();
        } catch (ConfigException wrong) {
            throw new RefusedException(Reason.INVALID_CONFIG, String.valueOf(wrong.getMessage()));
        }
    }

    /** Reads users.yaml again. If the file is now invalid, returns the version read at startup. */
    public @Nullable UsersFile users() {
        try {
            return options.conf() == null ? options.users() : options.conf().users();
        } catch (ConfigException invalid) {
            return options.users();
        }
    }
}
