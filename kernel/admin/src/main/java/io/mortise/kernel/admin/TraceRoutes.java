// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.client.ClientEvents;
import io.mortise.kernel.client.PacketTrace;
import io.mortise.kernel.client.PacketTrace.Entry;
import io.mortise.kernel.client.PacketTraces;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** {@code /traces}: records and shows the packets of an MQTT client or a topic filter. */
public final class TraceRoutes {
    private static final int DEFAULT_SECONDS = 600;
    private static final int MAX_SECONDS = 86_400;
    private static final int MAX_PAGE_PACKETS = 1_000;
    private static final int MAX_SELECTOR_LENGTH = 1_024;

    /** The prefix of a delayed publish, whose message belongs to the topic that follows it. */
    private static final Pattern DELAYED = Pattern.compile("^\\$delayed/[^/]*/");

    private final PacketTraces traces;

    private TraceRoutes(PacketTraces traces) {
        this.traces = traces;
    }

    /** Adds the routes. */
    public static void add(AdminRouter router, PacketTraces traces, ClientEvents events) {
        router.route(
                "GET", "/client-events", Right.toBroker(Operation.DESCRIBE), _ -> events.status());
        var routes = new TraceRoutes(traces);
        Right describe = Right.toBroker(Operation.DESCRIBE);
        router.route("GET", "/traces", describe, routes::list);
        router.route("POST", "/traces", Right.toSuperviseClients(), routes::start);
        router.route("GET", "/traces/{id}", describe, routes::read);
        router.route("POST", "/traces/{id}/stop", Right.toSuperviseClients(), routes::stop);
        router.route("DELETE", "/traces/{id}", Right.toSuperviseClients(), routes::delete);
    }

    private List<PacketTrace> ofTenant(AdminCall call) {
        TenantId tenant = call.tenant();
        return traces.all().stream().filter(it -> it.spec().tenant().equals(tenant)).toList();
    }

    private Object list(AdminCall call) {
        call.query();
        return Map.of("traces", ofTenant(call).stream().map(this::row).toList());
    }

    private Object start(AdminCall call) {
        AdminCall.Body body = call.body("clientId", "filter", "seconds");
        String clientId = body.optional("clientId");
        String filter = body.optional("filter");
        String selector = clientId == null ? filter : clientId;
        if (selector == null || (clientId != null && filter != null)) {
            throw AdminCall.invalid("give either a client id or a topic filter");
        }
        if (selector.isEmpty() || selector.length() > MAX_SELECTOR_LENGTH) {
            throw AdminCall.invalid(
                    "the client id or filter must have 1 to "
                            + MAX_SELECTOR_LENGTH
                            + " characters");
        }
        String fault = filter == null ? null : AddressFilter.fault(filter);
        if (fault != null) {
            throw AdminCall.invalid("'filter': " + fault);
        }
        if (filter != null && new AddressFilter(filter).shared()) {
            throw AdminCall.invalid(
                    "'filter': give the topics themselves, not a shared subscription");
        }
        int seconds = body.integer("seconds", DEFAULT_SECONDS);
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw AdminCall.invalid("a trace runs for 1 to " + MAX_SECONDS + " seconds");
        }
        String by = call.rights().caller().principal().name();
        return row(
                traces.start(new PacketTrace.Spec(call.tenant(), clientId, filter, by), seconds));
    }

    private PacketTrace existing(AdminCall call) {
        String id = call.variable("id");
        return ofTenant(call).stream()
                .filter(it -> it.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () ->
                                new RefusedException(
                                        Reason.UNKNOWN_RESOURCE, "there is no trace '" + id + "'"));
    }

    private Object stop(AdminCall call) {
        PacketTrace trace = existing(call);
        traces.stop(trace);
        return row(trace);
    }

    private @Nullable Object delete(AdminCall call) {
        traces.delete(existing(call));
        return null;
    }

    private Object read(AdminCall call) {
        AdminCall.Query query = call.query("after", "limit");
        long after = query.number("after", 0, 0, Long.MAX_VALUE);
        int limit = (int) query.number("limit", MAX_PAGE_PACKETS, 1, MAX_PAGE_PACKETS);
        PacketTrace trace = existing(call);
        Map<String, @Nullable Object> answer =
                row(trace); // First, so that an ended trace is complete.
        List<Entry> entries = trace.entriesAfter(after, limit + 1);
        List<Object> packets = new ArrayList<>();
        int hidden = 0;
        for (Entry entry : entries.subList(0, Math.min(limit, entries.size()))) {
            String topic = entry.topic();
            boolean readable = topic != null && allows(call, Operation.READ, topic);
            if (topic == null || readable || allows(call, Operation.DESCRIBE, topic)) {
                packets.add(row(entry, readable));
            } else {
                hidden++;
            }
            after = entry.number();
        }
        answer.put("packets", packets);
        answer.put("hidden", hidden);
        answer.put("last", after);
        answer.put("next", entries.size() > limit ? Long.toString(after) : null);
        return answer;
    }

    private static boolean allows(AdminCall call, Operation operation, String topic) {
        return call.allows(operation, ResourceType.TOPIC, DELAYED.matcher(topic).replaceFirst(""));
    }

    private Map<String, @Nullable Object> row(PacketTrace trace) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("id", trace.id());
        row.put("clientId", trace.spec().clientId());
        row.put("filter", trace.spec().filter());
        row.put("by", trace.spec().by());
        row.put("started", trace.startMillis());
        row.put("ends", trace.endMillis());
        row.put("running", traces.isRunning(trace));
        row.put("recorded", trace.recorded());
        row.put("discarded", trace.discarded());
        return row;
    }

    private static Map<String, Object> row(Entry entry, boolean withPayload) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("number", entry.number());
        row.put("time", entry.timeMillis());
        row.put("direction", entry.inbound() ? "in" : "out");
        row.put("type", entry.type());
        row.put("clientId", entry.client().clientId());
        row.put("address", NetUtil.toSocketAddressString(entry.client().remote()));
        Principal principal = entry.client().principal();
        if (principal != null && !principal.anonymous()) {
            row.put("user", principal.name());
        }
        if (!entry.filters().isEmpty()) {
            row.put("filters", entry.filters());
        }
        if (entry.topic() != null) {
            row.put("topic", entry.topic());
            row.put("valueBytes", entry.payloadBytes());
        }
        if (withPayload) {
            JsonBytes.put(
                    row, "value", JsonBytes.cut(entry.payload(), PacketTrace.MAX_PAYLOAD_BYTES));
        }
        row.put("fields", entry.fields());
        return row;
    }
}
