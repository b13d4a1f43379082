// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.kernel.config.ClientsConfig;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Principal;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** The {@link ClientSupervision} of the active node. Thread-safe. */
public final class ClientSupervisor implements ClientSupervision, AutoCloseable {
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final BanList bans;
    private final FlappingDetector flapping;
    private final List<Registration> running;

    public ClientSupervisor(
            ClientsConfig config,
            Metadata metadata,
            Clock clock,
            Scheduler scheduler,
            Metrics metrics) {
        this.bans = new BanList(metadata, clock, BanList.MAX_BANS);
        this.flapping =
                new FlappingDetector(
                        config.flapping(), bans, clock, metrics, FlappingDetector.MAX_WINDOWS);
        this.running =
                List.of(
                        scheduler.repeat(bans::removeExpired, SWEEP_NANOS),
                        metrics.gauge(
                                "mortise_client_bans",
                                "Bans that have not expired",
                                () -> bans.active().size()));
    }

    public BanList bans() {
        return bans;
    }

    @Override
    public boolean isBanned(Client client) {
        return bans.isBanned(client);
    }

    @Override
    public boolean admitConnect(Client client) {
        Principal principal = client.principal();
        return principal == null || flapping.admit(principal.tenant(), client.clientId());
    }

    @Override
    public Registration onBan(Runnable listener) {
        return bans.onBan(listener);
    }

    @Override
    public void close() {
        running.forEach(Registration::close);
        bans.close();
    }
}
