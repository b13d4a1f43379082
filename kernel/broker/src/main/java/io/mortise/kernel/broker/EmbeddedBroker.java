// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.ConnectorsRole;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.listener.InProcessDialer;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PresentPlugins;
import io.mortise.kernel.runtime.Heap;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.security.SigningSecretGuard;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A complete broker inside this process. By default it runs the plugins of the class path, listens
 * on free ports of loopback, and keeps everything below its data directory.
 *
 * <pre>{@code
 * try (var broker = EmbeddedBroker.builder(data).start()) {
 *     int port = broker.port("mqtt");
 * }
 * }</pre>
 *
 * <p>With a section {@code cluster} in its configuration, the broker is a member of a cluster. It
 * then serves clients only while it {@linkplain #isActive is active}, and the objects that its
 * methods return are replaced whenever it loses leadership.
 */
public final class EmbeddedBroker implements AutoCloseable {
    private static final Duration READY_WITHIN = Duration.ofSeconds(60);

    private final RunningNode node;

    private EmbeddedBroker(RunningNode node) {
        this.node = node;
    }

    /**
     * Validates every byte of a backup.
     *
     * @throws io.mortise.kernel.backup.BackupException if the backup is invalid
     */
    public static BackupSummary verify(Path backup) throws IOException {
        return Restore.verify(backup);
    }

    /**
     * Returns a builder for a broker with the data directory {@code data}, which is created if
     * absent.
     */
    public static Builder builder(Path data) {
        return new Builder(data);
    }

    /**
     * Returns true if this node serves clients, and every protocol that has not failed is ready.
     */
    public boolean isActive() {
        return node.current().isReady();
    }

    /**
     * Returns a stage that completes when the broker has stopped. It fails if a cluster's member
     * stops by itself, usually with a {@link io.mortise.spi.RefusedException} that names the cause.
     */
    public CompletionStage<Void> terminated() {
        return node.terminated();
    }

    /** Returns the broker as plugins see it. */
    public Broker broker() {
        return node.current().broker();
    }

    /** Returns the admin API that the command line and HTTP use. */
    public Administration administration() {
        return node.current().administration();
    }

    /**
     * Returns a message with the console's URL, or null if no console runs. At the first start it
     * includes a login link, unless there is an administrator, so do not log it.
     */
    public @Nullable String consoleNotice() {
        return node.current().console().notice();
    }

    /**
     * Logs the console's URL, or prints {@link #consoleNotice} to the terminal if it has a link.
     */
    public void announceConsole() {
        node.current().console().announce();
    }

    /** Returns the plugin host. */
    public PluginHost plugins() {
        return node.current().plugins();
    }

    /** Returns false if no port is open but those that a plugin has left to the system. */
    public boolean hasExpectedPort() {
        return node.current().listeners().hasExpectedPort();
    }

    /** Returns the endpoints of the open listeners. */
    public List<Endpoint> endpoints() {
        return node.current().listeners().endpoints();
    }

    /**
     * Returns the port of an open listener.
     *
     * @throws IllegalArgumentException if no listener of that name is open
     */
    public int port(String listener) {
        for (Endpoint endpoint : node.current().listeners().endpoints()) {
            if (endpoint.listener().equals(listener)) {
                return endpoint.port();
            }
        }
        throw new IllegalArgumentException(
                "no listener '"
                        + listener
                        + "' is open; the open ones are "
                        + node.current().listeners().endpoints());
    }

    /** Returns a new dialer for the clients of the training run. It is not part of the API. */
    public InProcessDialer newDialer() {
        return new InProcessDialer(node.current().listeners());
    }

    /**
     * Stops the broker. Closes the listeners first, then the sessions and partitions with their
     * data, and releases the data directory's lock last.
     */
    @Override
    public void close() {
        node.close();
    }

    /** Configures a broker. Not thread-safe. */
    public static final class Builder {
        private final Path data;
        private final Map<String, Integer> ports = new HashMap<>();
        private Path home;
        private @Nullable Path installation;
        private @Nullable Path keys;
        private @Nullable BrokerConfig config;
        private @Nullable ConfigDirectory conf;
        private @Nullable UsersFile users;
        private @Nullable Path bundles;
        private Predicate<String> classPathPlugins = id -> true;
        private boolean ephemeral = true;
        private WarmUpPart warmUp = WarmUpPart.NONE;
        private Heap heap = Heap.UNLIMITED;
        private Clock clock = new SystemClock();
        private BiFunction<Path, FileLayer, FileLayer> aroundLogs = (_, files) -> files;

        private Builder(Path data) {
            this.data = data.toAbsolutePath().normalize();
            this.home = this.data;
        }

        /** Uses this configuration instead of the defaults. */
        public Builder config(BrokerConfig value) {
            config = value;
            return this;
        }

        /** Like {@link #config(BrokerConfig)}, from the text of a mortise.yaml. */
        public Builder config(String yaml) {
            try {
                return config(BrokerConfigReader.read("mortise.yaml", yaml));
            } catch (ConfigException wrong) {
                throw new IllegalArgumentException(wrong.getMessage(), wrong);
            }
        }

        /**
         * Uses the mortise.yaml of a directory. A plugin that is started later gets the settings
         * and listener addresses that the file has at that time.
         */
        public Builder config(ConfigDirectory directory) throws ConfigException {
            conf = directory;
            return config(directory.config());
        }

        /**
         * Sets the base of relative paths in the configuration. The default is the data directory.
         */
        public Builder home(Path directory) {
            home = directory.toAbsolutePath().normalize();
            return this;
        }

        /**
         * Sets the directory of an unpacked distribution. A relative path in the configuration that
         * exists there is not looked up in the {@linkplain #home home directory}.
         */
        public Builder installation(Path directory) {
            installation = directory.toAbsolutePath().normalize();
            return this;
        }

        /**
         * Sets the directory of the keys whose plugins are trusted. The default is {@code
         * conf/keys} in the home directory.
         */
        public Builder keys(Path directory) {
            keys = directory.toAbsolutePath().normalize();
            return this;
        }

        /**
         * Sets the users and rules to apply at start, in the mode of {@code security.usersFile}.
         */
        public Builder users(UsersFile file) {
            users = file;
            return this;
        }

        /** Runs only the class path plugins with these ids. */
        public Builder plugins(String... ids) {
            Set<String> wanted = Set.copyOf(Arrays.asList(ids));
            classPathPlugins = wanted::contains;
            return this;
        }

        /** Runs the bundles in a directory, each in its own class loader. */
        public Builder bundles(Path directory) {
            bundles = directory.toAbsolutePath().normalize();
            return this;
        }

        /** Listens on the protocols' default ports instead of free ones. */
        public Builder usualPorts() {
            ephemeral = false;
            return this;
        }

        /** Sets the port of one listener; 0 selects a free port. */
        public Builder port(String listener, int port) {
            ports.put(listener, port);
            return this;
        }

        /**
         * Wraps the file layer of each log directory, so that tests can inject disk failures.
         *
         * @param around receives a directory and its file layer, and returns the layer that the
         *     logs use
         */
        public Builder aroundLogs(BiFunction<Path, FileLayer, FileLayer> around) {
            aroundLogs = around;
            return this;
        }

        /**
         * Replaces the system's clock, so that tests can give the nodes of a cluster different
         * times.
         */
        public Builder clock(Clock replacement) {
            clock = replacement;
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
         * Lets a passive member of a cluster run a scratch broker once, so that its code is warm
         * when it is elected. Some seconds of CPU time then shorten that failover.
         */
        public Builder warmUp() {
            warmUp = WarmUpPart.MEMBER;
            return this;
        }

        /**
         * Validates the configuration and its fit to the stored data as {@link #start} does, but
         * leaves no files and opens no ports.
         *
         * @return notices about settings that have no effect yet; empty if there are none
         * @throws io.mortise.spi.RefusedException for the first error
         */
        public List<String> check() {
            BrokerOptions options = options();
            UsersFile usersFile = options.users();
            options.checkUsersFile(usersFile);
            var connectorSecrets = new ConnectorSecrets(options);
            connectorSecrets.requireHidden();
            BrokerConfig checked = options.config();
            if (checked.cluster() != null) {
                ClusterRoles.find().orElseThrow().check(options);
            }
            new ConfiguredListeners(options, checked).check();
            var present = new PresentPlugins(bundles, data.resolve("plugins"));
            String index = options.stateIndex();
            if (bundles != null && !index.isEmpty() && !present.mayHaveIndexEngine(index)) {
                throw options.invalidStateIndex(
                        "no storage plugin has an engine of that name that keeps ordered keys");
            }
            MetadataImage stored = StoredDataCheck.run(options);
            List<String> notes = new ArrayList<>(present.missing(stored));
            notes.addAll(present.check(checked));
            notes.addAll(present.unloadable(options.offeredBundles(), stored));
            notes.addAll(connectorSecrets.notes());
            if (usersFile != null) {
                notes.addAll(SigningSecretGuard.checkBeforeStart(usersFile));
            }
            return notes;
        }

        /**
         * Starts the broker. Returns when every plugin that has not failed is ready, or after
         * waiting 60 seconds for that. A cluster's member returns when its logs are being opened,
         * and does not wait for the other nodes.
         *
         * @throws io.mortise.spi.RefusedException if the data directory is in use or of another
         *     version, or the configuration is invalid
         */
        public EmbeddedBroker start() throws IOException, InterruptedException {
            BrokerOptions options = options();
            new ConnectorSecrets(options).requireHidden();
            if (options.config().cluster() != null) {
                return new EmbeddedBroker(ClusterRoles.find().orElseThrow().start(options));
            }
            var lifecycle = SingleNodeLifecycle.start(options, _ -> {});
            try {
                lifecycle.awaitReady(READY_WITHIN.toNanos());
                return new EmbeddedBroker(RunningNode.of(lifecycle));
            } catch (InterruptedException interrupted) {
                lifecycle.close();
                throw interrupted;
            }
        }

        /**
         * Creates the data directory from a backup without starting the broker. {@link #start} then
         * serves the restored data. If an exception listed here is thrown, nothing was created.
         *
         * @throws io.mortise.spi.RefusedException if the directory is not empty, or the
         *     configuration is for another node or lacks a storage plugin
         * @throws io.mortise.kernel.backup.BackupException if the backup is damaged
         */
        public BackupSummary restore(Path backup) throws IOException, InterruptedException {
            return Restore.run(options(), backup);
        }

        /**
         * Like {@link #restore}, for the newest backup in the configured object store. It takes the
         * store over, which fences any broker that still uses it. Of topics that are not tiered,
         * only the messages that queues, sessions and sinks have pending are restored.
         */
        public BackupSummary restoreRemote() throws IOException, InterruptedException {
            return Restore.fromStore(options());
        }

        /** Validates the newest backup in the configured object store, and changes nothing. */
        public BackupSummary verifyRemote() throws IOException, InterruptedException {
            return Restore.verifyInStore(options());
        }

        /**
         * Turns the data directory of a stopped member into a single node's, after its cluster has
         * lost its majority. Messages that only other members have are lost.
         *
         * @return a description of the Raft log that was applied
         * @throws io.mortise.spi.RefusedException if a node is active, if the data is incomplete,
         *     or if {@code force} is false
         */
        public String recover(boolean force) throws IOException, InterruptedException {
            return ClusterRoles.require("a recovery reads the Raft log").recover(options(), force);
        }

        /**
         * Turns a copy of a standby's data directory into a single node's, while its cluster runs.
         * The connectors are paused, and the broker does not write to the object store.
         *
         * @return a description of the Raft log that was applied
         */
        public String recoverForDrill() throws IOException, InterruptedException {
            return ClusterRoles.require("a recovery reads the Raft log").recoverForDrill(options());
        }

        private BrokerOptions options() {
            try {
                BrokerConfig chosen = config == null ? BrokerConfig.defaults() : config;
                Features.installed().requireFor(chosen);
                ClusterConfig cluster = chosen.cluster();
                if (cluster != null && cluster.connectors() != ConnectorsRole.NONE) {
                    Features.installed()
                            .require(Features.CONNECTORS, "this node has the role connectors");
                }
                return new BrokerOptions(
                        data,
                        new RelativePaths(home, installation),
                        keys == null ? home.resolve("conf/keys") : keys,
                        chosen,
                        conf,
                        users,
                        bundles,
                        classPathPlugins,
                        ephemeral,
                        ports,
                        aroundLogs,
                        heap,
                        clock,
                        warmUp);
            } catch (ConfigException bug) {
                throw new IllegalStateException("the defaults are not valid", bug);
            }
        }
    }
}
