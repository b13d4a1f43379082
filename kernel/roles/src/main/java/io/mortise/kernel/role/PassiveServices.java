// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.StorageRoutes;
import io.mortise.kernel.broker.ConsoleAccess;
import io.mortise.kernel.broker.NodeComponents;
import io.mortise.kernel.broker.NodeParts;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration.Health;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The administration of a cluster's member until it is active: the control socket, the admin
 * plugins, and the authenticators that they need. None of these waits for an active node.
 * Thread-safe.
 *
 * <p>An elected node continues with the same security services, authenticators and control socket,
 * and restarts the admin plugins with their full context. A journal node keeps these services when
 * it is elected.
 */
final class PassiveServices {

    private static final Set<PluginKind> AUTH = Set.of(PluginKind.AUTH);
    private static final Set<PluginKind> ADMIN = Set.of(PluginKind.ADMIN);
    private static final long FOLLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeComponents node;
    private final PluginHost plugins;

    private final BrokerSecurity security;
    private final ConsoleAccess console;
    private final AdminRouter administration;

    private final @Nullable ControlServer control;

    /** True until the node is activated or closed. Guarded by this. */
    private boolean following = true;

    /**
     * Opens the control socket, and starts the plugins in the background so that they do not delay
     * joining the cluster.
     *
     * @param closings receives the close action of each component that is started
     */
    PassiveServices(NodeComponents node, ClusterNode cluster, MemberRelay relay, Closings closings)
            throws IOException {
        PluginEnvironment environment = node.core().environment();
        this.node = node;
        this.plugins = node.core().plugins();

        this.security = NodeParts.security(node.options(), node.core(), closings);
        this.console = new ConsoleAccess(node.core(), security, node.config());
        boolean journal = requireNonNull(node.options().config().cluster()).journal() != null;
        Supplier<Health> health = node.readiness()::health;
        var member =
                new PassiveAdministration(
                        cluster, journal ? () -> true : relay::isListening, health);
        var ofGroup = journal ? new JournalAdministration(member, cluster, health) : null;
        var admins =
                new PassiveAdminActivator(
                        ofGroup == null ? member : ofGroup,
                        environment,
                        node.core().listeners(),
                        node.core().memory(),
                        security,
                        console,
                        relay.connections());
        this.administration = admins.api();
        StorageRoutes.add(
                administration,
                node.logs(),
                node.topicNames(),
                node.disks()::usage,
                cluster.replicator()::isCopying);
        MemberRoutes.addOwnView(
                administration, node.core().listeners(), environment.metadata(), cluster);
        if (ofGroup != null) {
            MemberRoutes.addGroupRemoval(administration, ofGroup);
        }
        this.control = admins.openControl(node.core().files().root(), plugins, closings);
        NodeParts.registerAuthenticators(node.core(), security);
        plugins.register(admins);
        closings.push(
                new ResourceSampler(node.logs(), node.disks(), cluster)
                        .start(environment.scheduler()));
        closings.push(this::stopPlugins);
        closings.push(environment.scheduler().repeat(this::followDesiredStates, FOLLOW_NANOS));
        environment.scheduler().execute(this::followDesiredStates);
    }

    private synchronized void followDesiredStates() {
        if (following) {
            requireNonNull(plugins.member()).follow();
            plugins.followDesiredStates(NodeParts.storeKinds(node.core()));
            plugins.followDesiredStates(AUTH);
            plugins.followDesiredStates(ADMIN);
        }
    }

    /** Called when the node is elected. The running plugins continue to answer. */
    synchronized void activate() {
        followDesiredStates();
        following = false;
    }

    /**
     * Stops the admin plugins. New connections wait in their ports' backlogs until the plugins have
     * been started again or the result is closed.
     */
    Registration handOverAdminPorts() {
        List<Registration> held =
                plugins.descriptors().stream()
                        .filter(it -> it.kind() == PluginKind.ADMIN)
                        .map(it -> node.core().listeners().hold(it.id()))
                        .toList();
        plugins.stopKinds(ADMIN);
        return () -> held.forEach(Registration::close);
    }

    private synchronized void stopPlugins() {
        following = false;
        plugins.stopKinds(ADMIN);
    }

    /** Returns true if this node relays clients to a ready active node. */
    boolean isReady() {
        return administration.health().ready();
    }

    AdminRouter administration() {
        return administration;
    }

    BrokerSecurity security() {
        return security;
    }

    ConsoleAccess console() {
        return console;
    }

    /** Returns the control socket, or null if it could not be opened. */
    @Nullable ControlServer control() {
        return control;
    }
}
