// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PresentPlugins;
import io.mortise.kernel.runtime.Heap;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A whole broker inside this process. Without further words it runs the plugins of the class path,
 * listens on free ports of loopback, and keeps everything below its data directory.
 *
 * <pre>{@code
 * try (var broker = EmbeddedBroker.builder(data).start()) {
 *     int port = broker.port("mqtt");
 * }
 * }</pre>
 */
public final class EmbeddedBroker implements AutoCloseable {
    private static final Duration READY_WITHIN = Duration.ofSeconds(60);

    private final BrokerLifecycle lifecycle;

    private EmbeddedBroker(BrokerLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    /**
     * Checks every byte of a backup.
     *
     * @throws io.mortise.kernel.backup.BackupException what is wrong with it
     */
    public static BackupSummary verify(Path backup) throws IOException {
        return Restore.verify(backup);
    }

    /** A broker over {@code data}, which is made if absent. */
    public static Builder builder(Path data) {
        return new Builder(data);
    }

    /** The broker as plugins see it. */
    public Broker broker() {
        return lifecycle.broker();
    }

    /** What the command line and the HTTP API ask. */
    public Administration administration() {
        return lifecycle.administration();
    }

    /**
     * A line for people on where the console is, with a link that logs in if this is the first
     * start; null if no console runs.
     */
    public @Nullable String consoleNotice() {
        return lifecycle.console().notice();
    }

    /** The plugins that run here. */
    public PluginHost plugins() {
        return lifecycle.plugins();
    }

    /** Where the open listeners are. */
    public List<Endpoint> endpoints() {
        return lifecycle.listeners().endpoints();
    }

    /**
     * The port of an open listener.
     *
     * @throws IllegalArgumentException if there is none of that name
     */
    public int port(String listener) {
        for (Endpoint endpoint : lifecycle.listeners().endpoints()) {
            if (endpoint.listener().equals(listener)) {
                return endpoint.port();
            }
        }
        throw new IllegalArgumentException(
                "no listener '"
                        + listener
                        + "' is open, only "
                        + lifecycle.listeners().endpoints());
    }

    /** Stops: listeners first, then sessions and partitions with what they hold, the lock last. */
    @Override
    public void close() {
        lifecycle.close();
    }

    /** What a broker is to be; one thread. */
    public static final class Builder {
        private final Path data;
        private final Map<String, Integer> ports = new HashMap<>();
        private Path home;
        private @Nullable Path keys;
        private @Nullable BrokerConfig config;
        private @Nullable ConfigDirectory conf;
        private @Nullable UsersFile users;
        private @Nullable Path bundles;
        private Predicate<String> classPathPlugins = id -> true;
        private boolean ephemeral = true;
        private Heap heap = Heap.UNLIMITED;
        private BiFunction<Path, FileLayer, FileLayer> aroundLogs = (_, files) -> files;

        private Builder(Path data) {
            this.data = data.toAbsolutePath().normalize();
            this.home = this.data;
        }

        /** A configuration instead of the defaults. */
        public Builder config(BrokerConfig value) {
            config = value;
            return this;
        }

        /** As {@link #config(BrokerConfig)}, from the text of a mortise.yaml. */
        public Builder config(String yaml) {
            try {
                return config(BrokerConfigReader.read("mortise.yaml", yaml));
            } catch (ConfigException wrong) {
                throw new IllegalArgumentException(wrong.getMessage(), wrong);
            }
        }

        /**
         * The mortise.yaml of a directory. A plugin that is started later gets the settings, and
         * its listeners the addresses, that the file has by then.
         */
        public Builder config(ConfigDirectory directory) throws ConfigException {
            conf = directory;
            return config(directory.config());
        }

        /** What paths in the configuration are relative to; the data directory if not said. */
        public Builder home(Path directory) {
            home = directory.toAbsolutePath().normalize();
            return this;
        }

        /**
         * Directory of the keys whose plugins are trusted; {@code conf/keys} of the home if not
         * said.
         */
        public Builder keys(Path directory) {
            keys = directory.toAbsolutePath().normalize();
            return this;
        }

        /** Users and rules to apply at start, as {@code security.usersFile} says. */
        public Builder users(UsersFile file) {
            users = file;
            return this;
        }

        /** Only these plugins of the class path, by id. */
        public Builder plugins(String... ids) {
            Set<String> wanted = Set.copyOf(Arrays.asList(ids));
            classPathPlugins = wanted::contains;
            return this;
        }

        /** Runs the bundles of a directory, each in a class loader of its own. */
        public Builder bundles(Path directory) {
            bundles = directory.toAbsolutePath().normalize();
            return this;
        }

        /** Listens on the protocols' usual ports, not on free ones. */
        public Builder usualPorts() {
            ephemeral = false;
            return this;
        }

        /** The port of one listener; 0 for a free one. */
        public Builder port(String listener, int port) {
            ports.put(listener, port);
            return this;
        }

        /**
         * Puts something between the logs and the directories that keep them: what makes a disk of
         * a test fail.
         *
         * @param around gets a directory and files in it, gives what logs are to see of them
         */
        public Builder aroundLogs(BiFunction<Path, FileLayer, FileLayer> around) {
            aroundLogs = around;
            return this;
        }

        /**
         * Refuses new state while this heap is nearly full. By default an embedded broker does not,
         * because the heap also holds the application's data. A broker that owns its JVM passes
         * {@code JvmMemory.HEAP}.
         */
        public Builder heap(Heap measured) {
            heap = measured;
            return this;
        }

        /**
         * Checks the configuration as {@link #start} does, without starting: nothing is made, and
         * no port is opened.
         *
         * @return what has no effect yet, in sentences; empty if all of it has
         * @throws io.mortise.spi.RefusedException the first fault, in plain words
         */
        public List<String> check() {
            BrokerOptions options = options();
            options.checkUsersFile();
            BrokerConfig checked = options.config();
            new ConfiguredListeners(options, checked).check();
            return new PresentPlugins(bundles, data.resolve("plugins")).check(checked);
        }

        /**
         * Starts. Returns when every plugin that did not fail serves.
         *
         * @throws io.mortise.spi.RefusedException the data directory is in use or of another
         *     version, or the configuration cannot be followed
         */
        public EmbeddedBroker start() throws IOException, InterruptedException {
            var lifecycle = new BrokerLifecycle(options());
            try {
                lifecycle.awaitReady(READY_WITHIN.toNanos());
                return new EmbeddedBroker(lifecycle);
            } catch (InterruptedException interrupted) {
                lifecycle.close();
                throw interrupted;
            }
        }

        /**
         * Makes the data directory out of a backup, without starting; {@link #start} then serves
         * what the backup holds.
         *
         * @throws io.mortise.spi.RefusedException the directory is not empty, or the configuration
         *     is of another node or lacks a storage plugin; nothing was made
         * @throws io.mortise.kernel.backup.BackupException the backup is damaged; nothing was made
         */
        public BackupSummary restore(Path backup) throws IOException, InterruptedException {
            return Restore.run(options(), backup);
        }

        private BrokerOptions options() {
            try {
                return new BrokerOptions(
                        data,
                        home,
                        keys == null ? home.resolve("conf/keys") : keys,
                        config == null ? BrokerConfig.defaults() : config,
                        conf,
                        users,
                        bundles,
                        classPathPlugins,
                        ephemeral,
                        ports,
                        aroundLogs,
                        heap);
            } catch (ConfigException bug) {
                throw new IllegalStateException("the defaults are not valid", bug);
            }
        }
    }
}
