// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.client;

import io.mortise.kernel.client.ClientFrames.Event;
import io.mortise.kernel.client.ClientFrames.Packet;
import io.mortise.kernel.client.ClientFrames.ReportEvent;
import io.mortise.kernel.client.ClientFrames.ReportPacket;
import io.mortise.kernel.client.ClientFrames.Selector;
import io.mortise.kernel.client.ClientFrames.Wanted;
import io.mortise.kernel.config.ClientsConfig;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.protocol.ClientSupervision.TracedPacket;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@link ClientSupervision} of a broker node. It checks bans and counts connects itself, and
 * sends events and traced packets to the active node. Thread-safe.
 */
public final class RemoteSupervision implements ClientSupervision, AutoCloseable {

    private final BanList bans;
    private final FlappingDetector flapping;
    private final Uplink.Lane events;
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Metrics.Counter dropped;
    private volatile boolean recordsEvents;
    private volatile List<PacketTrace> traces = List.of();
    private volatile @Nullable NodeStream stream;

    public RemoteSupervision(
            ClientsConfig config, Metadata metadata, Uplink uplink, Clock clock, Metrics metrics) {
        this.bans = new BanList(metadata, clock, BanList.MAX_BANS);
        this.flapping =
                new FlappingDetector(
                        config.flapping(), bans, clock, metrics, FlappingDetector.MAX_WINDOWS);
        this.events = uplink.lane(4_096);
        this.dropped = ClientEvents.droppedCounter(metrics);
    }

    /**
     * Connects a broker node's stream to the active node's supervisor. Called on its event loop.
     */
    public static void serve(NodeStream stream, ClientSupervisor supervisor) {
        stream.on(
                Op.CLIENT_EVENT,
                ReportEvent::read,
                (it, reply) -> {
                    supervisor.recordEvent(it.client(), it.event().kind(), it.event().details());
                    reply.complete(null);
                });
        stream.on(
                Op.TRACED_PACKET,
                ReportPacket::read,
                (it, _) ->
                        supervisor
                                .traces()
                                .add(it.client(), traced(it.packet()), it.packet().payloadBytes()));
        Registration following =
                supervisor
                        .traces()
                        .onChange(
                                running ->
                                        stream.send(
                                                new Wanted(
                                                        supervisor.recordsEvents(),
                                                        selectors(running))));
        stream.onClose(following::close);
    }

    private static TracedPacket traced(Packet it) {
        byte[] beginning = it.beginning();
        return new TracedPacket(
                it.inbound(),
                it.type(),
                it.topic(),
                it.filters(),
                beginning == null ? null : Unpooled.wrappedBuffer(beginning),
                it.fields());
    }

    private static List<Selector> selectors(List<PacketTrace> running) {
        return running.stream()
                .map(PacketTrace::spec)
                .map(it -> new Selector(it.tenant().name(), it.clientId(), it.filter()))
                .toList();
    }

    /** Follows the active node's settings and traces. Called on the stream's event loop. */
    public void attach(NodeStream next) {
        stream = next;
        next.on(
                Op.TRACES,
                Wanted::read,
                (wanted, _) -> {
                    recordsEvents = wanted.events();
                    traces = wanted.traces().stream().map(RemoteSupervision::selecting).toList();
                });
    }

    private static PacketTrace selecting(Selector it) {
        return new PacketTrace(
                "",
                new PacketTrace.Spec(new TenantId(it.tenant()), it.clientId(), it.filter(), ""),
                0,
                0);
    }

    @Override
    public boolean isBanned(ClientSupervision.Client client) {
        return bans.isBanned(client);
    }

    @Override
    public boolean admitConnect(ClientSupervision.Client client) {
        Principal principal = client.principal();
        return principal == null || flapping.admit(principal.tenant(), client.clientId());
    }

    @Override
    public Registration onBan(Runnable listener) {
        return bans.onBan(listener);
    }

    @Override
    public boolean recordsEvents() {
        return recordsEvents;
    }

    @Override
    public void recordEvent(
            ClientSupervision.Client client, String event, Map<String, Object> details) {
        if (queuedBytes.get() > ClientEvents.MAX_QUEUED_BYTES) {
            dropped.add(1);
            return;
        }
        Encoded request = Encoded.request(new ReportEvent(client, new Event(event, details)));
        queuedBytes.addAndGet(request.bytes().capacity());
        events.call(
                request,
                (_, refusal) -> {
                    queuedBytes.addAndGet(-request.bytes().capacity());
                    dropped.add(refusal == null ? 0 : 1);
                });
    }

    @Override
    public boolean mayTrace(String clientId) {
        return !traces.isEmpty() && traces.stream().anyMatch(it -> it.maySelect(clientId));
    }

    @Override
    public void trace(ClientSupervision.Client client, TracedPacket packet) {
        NodeStream to = stream;
        if (to != null
                && !to.isCongested()
                && traces.stream().anyMatch(it -> it.selects(client, packet))) {
            ByteBuf payload = packet.payload();
            int length = payload == null ? 0 : payload.readableBytes();
            byte[] beginning =
                    payload == null
                            ? null
                            : ByteBufUtil.getBytes(
                                    payload,
                                    payload.readerIndex(),
                                    Math.min(length, PacketTrace.MAX_PAYLOAD_BYTES + 1));
            to.send(
                    new ReportPacket(
                            client,
                            new Packet(
                                    packet.inbound(),
                                    packet.type(),
                                    packet.topic(),
                                    packet.filters(),
                                    beginning,
                                    length,
                                    packet.fields())));
        }
    }

    @Override
    public void close() {
        bans.close();
    }
}
