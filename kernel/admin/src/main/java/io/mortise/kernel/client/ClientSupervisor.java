// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.kernel.config.ClientsConfig;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Principal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The {@link ClientSupervision} of the active node. Thread-safe. */
public final class ClientSupervisor implements ClientSupervision, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSupervisor.class);
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final BanList bans;
    private final FlappingDetector flapping;
    private final ClientEvents events;
    private final PacketTraces traces;
    private final List<Registration> running;

    public ClientSupervisor(
            ClientsConfig config, Metadata metadata, DeliveryServices services, Metrics metrics) {
        Clock clock = services.clock();
        Scheduler scheduler = services.scheduler();
        var topic = new EventTopic(services);
        if (config.events()) {
            createEarly(topic);
        }
        this.events =
                new ClientEvents(
                        config.events(),
                        topic,
                        scheduler::execute,
                        clock,
                        metrics,
                        ClientEvents.MAX_QUEUED_BYTES);
        this.bans = new BanList(metadata, clock, BanList.MAX_BANS);
        this.flapping =
                new FlappingDetector(
                        config.flapping(), bans, clock, metrics, FlappingDetector.MAX_WINDOWS);
        this.traces = new PacketTraces(clock);
        this.running =
                List.of(
                        scheduler.repeat(bans::removeExpired, SWEEP_NANOS),
                        scheduler.repeat(traces::refresh, SWEEP_NANOS),
                        metrics.gauge(
                                "mortise_client_bans",
                                "Bans that have not expired",
                                () -> bans.active().size()));
    }

    /** Creates the default tenant's topic before a reader can create it with other settings. */
    private static void createEarly(EventTopic topic) {
        try {
            topic.findOrCreate(TenantId.DEFAULT);
        } catch (CompletionException failed) {
            LOG.warn(
                    "Cannot create the topic of client events; retrying with the first event",
                    failed.getCause());
        }
    }

    public ClientEvents events() {
        return events;
    }

    public PacketTraces traces() {
        return traces;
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
    public boolean recordsEvents() {
        return events.isEnabled();
    }

    @Override
    public void recordEvent(Client client, String event, Map<String, Object> details) {
        events.record(client, event, details);
    }

    @Override
    public boolean mayTrace(String clientId) {
        return traces.mayTrace(clientId);
    }

    @Override
    public void trace(Client client, TracedPacket packet) {
        traces.add(client, packet);
    }

    @Override
    public void close() {
        events.flush();
        running.forEach(Registration::close);
        bans.close();
    }
}
