// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFileMode;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.security.AdministratorImport;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.UsersImport;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;

/**
 * Imports users.yaml when a node starts to serve. In a cluster that has users, the import waits
 * until the reachable nodes have the same file, because an outdated one would bring deleted users
 * and old passwords back.
 */
public final class UsersFileActivation {
    private static final Logger LOG = LoggerFactory.getLogger(UsersFileActivation.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeComponents node;
    private final @Nullable ClusterPeers cluster;
    private final BrokerOptions options;
    private final BrokerSecurity security;
    private final Scheduler scheduler;
    private volatile boolean done;

    /** True if the file's additions are applied, but the cluster cannot record the file yet. */
    private volatile boolean awaitsLevel;

    public UsersFileActivation(
            NodeComponents node, BrokerSecurity security, @Nullable ClusterPeers cluster) {
        this.cluster = cluster;
        this.node = node;
        this.options = node.options();
        this.security = security;
        this.scheduler = node.core().environment().scheduler();
    }

    /**
     * Imports the file now if that is possible, and otherwise in the background until the result is
     * closed.
     */
    public Registration start() {
        tryImport();
        if (done) {
            return () -> {};
        }
        LOG.warn(
                "users.yaml is not fully applied until the other nodes have the same file, and a"
                        + " release that supports it");
        return scheduler.repeat(this::retry, RETRY_NANOS);
    }

    private void retry() {
        try {
            if (!done) {
                tryImport();
            }
        } catch (RefusedException refused) {
            LOG.error("The current users.yaml is not applied: {}", refused.refusal().message());
        }
    }

    private void tryImport() {
        FeatureLevel level = node.core().environment().metadata().featureLevel();
        if (awaitsLevel && !level.includes(FeatureLevel.SAFE_DEFAULTS)) {
            return;
        }
        UsersFile file = currentFile();
        if (file != null
                && cluster != null
                && security.hasUsers()
                && !cluster.sharesUsersFile(file)) {
            return;
        }
        if (file == null) {
            done = true;
            return;
        }
        var usersImport = new UsersImport(node.core().environment().metadata(), security);
        String administrator = AdministratorImport.name(options.conf());
        if (options.config().usersFileMode() == UsersFileMode.AUTHORITATIVE) {
            done = true;
            usersImport.replaceAll(file, administrator);
        } else if (level.includes(FeatureLevel.SAFE_DEFAULTS)) {
            done = true;
            usersImport.applyEdits(file, administrator);
        } else {
            awaitsLevel = true;
            usersImport.add(file);
        }
    }

    /**
     * Returns null to import nothing. A member is elected long after its start, so it reads the
     * file again.
     */
    private @Nullable UsersFile currentFile() {
        ConfigDirectory conf = options.conf();
        if (cluster == null || conf == null) {
            return options.users();
        }
        try {
            UsersFile current = conf.users();
            options.checkUsersFile(current);
            return current;
        } catch (ConfigException | RefusedException invalid) {
            LOG.error("The current users.yaml is not applied: {}", invalid.getMessage());
            // A new cluster without any user would allow everything.
            return security.hasUsers() ? null : options.users();
        }
    }
}
