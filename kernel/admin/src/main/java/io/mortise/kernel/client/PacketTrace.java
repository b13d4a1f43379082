// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.protocol.ClientSupervision.TracedPacket;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The newest packets of one client or one topic filter. Thread-safe. */
public final class PacketTrace {
    /** The maximum number of bytes that are kept of a payload. */
    public static final int MAX_PAYLOAD_BYTES = 256;

    /** The maximum memory of one trace's packets. */
    static final long MAX_BYTES = 4 << 20;

    private static final int MAX_FILTERS = 16;
    private static final int ENTRY_OVERHEAD_BYTES = 500;
    private static final int FILTER_OVERHEAD_BYTES = 50;
    private static final Pattern PREFIX =
            Pattern.compile("^\\$((share|replay|delayed)/[^/]+|queue|exclusive)/");

    /**
     * What a trace selects. Exactly one of {@code clientId} and {@code filter} is not null.
     *
     * @param by the user who started the trace
     */
    public record Spec(
            TenantId tenant, @Nullable String clientId, @Nullable String filter, String by) {}

    /**
     * A recorded packet.
     *
     * @param number its position in the trace, from 1
     * @param payload the beginning of the payload, with one byte more than is shown, so that the
     *     reader can cut it between characters
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(
            long number,
            long timeMillis,
            Client client,
            boolean inbound,
            String type,
            @Nullable String topic,
            List<String> filters,
            byte @Nullable [] payload,
            int payloadBytes,
            Map<String, Object> fields) {
        private long sizeBytes() {
            long characters = client.clientId().length() + (topic == null ? 0L : topic.length());
            for (String filter : filters) {
                characters += filter.length() + FILTER_OVERHEAD_BYTES / Character.BYTES;
            }
            return ENTRY_OVERHEAD_BYTES
                    + Character.BYTES * characters
                    + (payload == null ? 0 : payload.length);
        }
    }

    private final String id;
    private final Spec spec;
    private final long startMillis;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private volatile long endMillis;
    private long recorded;
    private long bytes;

    PacketTrace(String id, Spec spec, long startMillis, long endMillis) {
        this.id = id;
        this.spec = spec;
        this.startMillis = startMillis;
        this.endMillis = endMillis;
    }

    public String id() {
        return id;
    }

    public Spec spec() {
        return spec;
    }

    public long startMillis() {
        return startMillis;
    }

    /** Returns the time at which the trace ends or has ended. */
    public long endMillis() {
        return endMillis;
    }

    void endAt(long nowMillis) {
        endMillis = Math.min(endMillis, nowMillis);
    }

    boolean maySelect(String clientId) {
        return spec.clientId() == null || spec.clientId().equals(clientId);
    }

    /** A client has no tenant until it is authenticated; until then, its id alone selects it. */
    boolean selects(Client client, TracedPacket packet) {
        Principal principal = client.principal();
        if (principal != null && !principal.tenant().equals(spec.tenant())) {
            return false;
        }
        String filter = spec.filter();
        if (filter == null) {
            return maySelect(client.clientId());
        }
        return principal != null
                && (packet.topic() != null
                        ? matches(filter, packet.topic())
                        : packet.filters().stream().anyMatch(it -> matches(filter, it)));
    }

    /** Matches a topic or filter with and without a prefix such as {@code $share/GROUP/}. */
    private static boolean matches(String filter, String text) {
        return FilterText.matches(filter, text)
                || (text.startsWith("$") && FilterText.matches(filter, withoutPrefix(text)));
    }

    /** Returns the topic or filter that follows a prefix, or the text itself if it has none. */
    private static String withoutPrefix(String text) {
        return PREFIX.matcher(text).replaceFirst("");
    }

    synchronized void add(long nowMillis, Client client, TracedPacket packet, int length) {
        ByteBuf payload = packet.payload();
        byte[] beginning =
                payload == null
                        ? null
                        : ByteBufUtil.getBytes(
                                payload,
                                payload.readerIndex(),
                                Math.min(length, MAX_PAYLOAD_BYTES + 1));
        List<String> filters = packet.filters().stream().limit(MAX_FILTERS).toList();
        var entry =
                new Entry(
                        ++recorded,
                        nowMillis,
                        client,
                        packet.inbound(),
                        packet.type(),
                        packet.topic(),
                        filters,
                        beginning,
                        length,
                        packet.fields());
        entries.add(entry);
        bytes += entry.sizeBytes();
        while (bytes > MAX_BYTES) {
            bytes -= entries.remove().sizeBytes();
        }
    }

    /** Returns the number of packets that were recorded, including the discarded ones. */
    public synchronized long recorded() {
        return recorded;
    }

    /** Returns the number of old packets that were discarded to stay within the size limit. */
    public synchronized long discarded() {
        return recorded - entries.size();
    }

    /** Returns at most {@code max} packets whose number is above {@code after}, oldest first. */
    public synchronized List<Entry> entriesAfter(long after, int max) {
        return entries.stream().dropWhile(it -> it.number() <= after).limit(max).toList();
    }
}
