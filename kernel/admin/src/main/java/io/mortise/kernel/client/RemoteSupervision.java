// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.client;

import io.mortise.kernel.cluster.NodeJson;
import io.mortise.kernel.config.ClientsConfig;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Uplink;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.metadata.Metadata;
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
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@link ClientSupervision} of a broker node. It checks bans and counts connects itself, and
 * sends events and traced packets to the active node. Thread-safe.
 */
public final class RemoteSupervision implements ClientSupervision, AutoCloseable {
    record Selector(String tenant, @Nullable String clientId, @Nullable String filter) {}

    record Wanted(boolean events, List<Selector> traces) {}

    record Event(String kind, Map<String, Object> details) {}

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Packet(
            boolean inbound,
            String type,
            @Nullable String topic,
            List<String> filters,
            byte @Nullable [] beginning,
            int payloadBytes,
            Map<String, Object> fields) {}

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
                (body, reply) -> {
                    ClientSupervision.Client client = readClient(body);
                    Event event = NodeJson.decode(body, Event.class);
                    supervisor.recordEvent(client, event.kind, event.details);
                    reply.complete(null);
                });
        stream.on(
                Op.TRACED_PACKET,
                (body, _) -> {
                    ClientSupervision.Client client = readClient(body);
                    Packet it = NodeJson.decode(body, Packet.class);
                    supervisor
                            .traces()
                            .add(
                                    client,
                                    new TracedPacket(
                                            it.inbound,
                                            it.type,
                                            it.topic,
                                            it.filters,
                                            it.beginning == null
                                                    ? null
                                                    : Unpooled.wrappedBuffer(it.beginning),
                                            it.fields),
                                    it.payloadBytes);
                });
        Registration following =
                supervisor
                        .traces()
                        .onChange(
                                running ->
                                        stream.send(
                                                Op.TRACES,
                                                NodeJson.body(
                                                        new Wanted(
                                                                supervisor.recordsEvents(),
                                                                selectors(running)))));
        stream.onClose(following::close);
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
                (body, _) -> {
                    Wanted wanted = NodeJson.decode(body, Wanted.class);
                    recordsEvents = wanted.events;
                    traces =
                            wanted.traces.stream()
                                    .map(
                                            it ->
                                                    new PacketTrace(
                                                            "",
                                                            new PacketTrace.Spec(
                                                                    new TenantId(it.tenant),
                                                                    it.clientId,
                                                                    it.filter,
                                                                    ""),
                                                            0,
                                                            0))
                                    .toList();
                });
    }

    private static ByteBuf body(ClientSupervision.Client client, Object details) {
        ByteBuf out =
                RemoteClients.putPrincipal(
                        Wire.putText(Wire.body(), client.clientId()), client.principal());
        return Wire.putText(out, NetUtil.toAddressString(client.remote().getAddress()))
                .writeShort(client.remote().getPort())
                .writeBytes(NodeJson.encode(details));
    }

    private static ClientSupervision.Client readClient(ByteBuf in) {
        return new ClientSupervision.Client(
                Wire.getText(in),
                RemoteClients.getPrincipal(in),
                new InetSocketAddress(
                        InetAddress.ofLiteral(Wire.getText(in)), in.readUnsignedShort()));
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
        ByteBuf body = body(client, new Event(event, details));
        queuedBytes.addAndGet(body.capacity());
        events.call(
                Op.CLIENT_EVENT,
                body,
                (_, refusal) -> {
                    queuedBytes.addAndGet(-body.capacity());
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
                    Op.TRACED_PACKET,
                    body(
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
