// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.JsonBytes;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.RetainedSelection;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.session.RetainedDirectory;
import io.mortise.kernel.session.RetainedDirectory.Retained;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** {@code /retained}: listing, showing and deleting retained messages. */
final class RetainedRoutes {
    private static final int MAX_PAGE_MESSAGES = 1_000;

    /** Each listed message is read from the disk, so a page ends after this many bytes. */
    private static final long MAX_PAGE_BYTES = 64 << 20;

    private final RetainedDirectory retained;

    private RetainedRoutes(RetainedDirectory retained) {
        this.retained = retained;
    }

    /** Adds the routes. */
    static void add(AdminRouter router, RetainedDirectory retained) {
        var routes = new RetainedRoutes(retained);
        router.route("GET", "/retained", Right.CHECKED_BY_HANDLER, routes::list);
        Guard.addDeletion(router, "/retained", Right.CHECKED_BY_HANDLER, routes::delete);
        router.route(
                "GET",
                "/retained/{name}",
                Right.to(Operation.READ, ResourceType.TOPIC),
                routes::show);
    }

    private Object list(AdminCall call) {
        AdminCall.Query query = call.query("filter", "limit", "after");
        int limit = (int) query.number("limit", MAX_PAGE_MESSAGES, 1, MAX_PAGE_MESSAGES);
        String after = query.text("after");
        List<String> addresses =
                retained.addresses(
                        call.tenant(),
                        filter(query.has("filter") ? query.text("filter") : "#"),
                        after.isEmpty() ? null : after,
                        allowed(call, Operation.READ),
                        limit + 1);
        List<Object> rows = new ArrayList<>();
        int read = 0;
        for (long bytes = 0;
                read < Math.min(limit, addresses.size()) && bytes < MAX_PAGE_BYTES;
                read++) {
            Retained found = retained.find(call.tenant(), addresses.get(read));
            if (found != null) {
                rows.add(row(found));
                bytes += found.message().payload().readableBytes();
            }
        }
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put("retained", rows);
        answer.put("next", read < addresses.size() ? addresses.get(read - 1) : null);
        return answer;
    }

    private Object show(AdminCall call) {
        String address = call.variable("name");
        Retained found = retained.find(call.tenant(), address);
        if (found == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE, "'" + address + "' has no retained message");
        }
        Map<String, Object> row = row(found);
        JsonBytes.put(row, "value", ByteBufUtil.getBytes(found.message().payload()));
        row.put("headers", MessageRoutes.headers(found.message().headers()));
        return row;
    }

    private Object delete(AdminCall call, Guard guard) {
        AddressFilter filter = filter(call.query("filter").text("filter"));
        if (filter.text().indexOf('+') < 0 && filter.text().indexOf('#') < 0) {
            call.require(Operation.WRITE, ResourceType.TOPIC, filter.text());
        }
        var selection =
                new RetainedSelection(
                        retained, call.tenant(), filter, allowed(call, Operation.WRITE));
        Loss loss = guard.isPreview() ? selection.preview() : selection.delete(guard);
        return guard.answer(Map.of("deleted", loss.count()), loss);
    }

    private static Predicate<String> allowed(AdminCall call, Operation operation) {
        call.principal(); // Refuses a user of another tenant before anything is searched.
        return address -> call.allows(operation, ResourceType.TOPIC, address);
    }

    private static AddressFilter filter(String text) {
        if (text.isEmpty()) {
            throw AdminCall.invalid("'filter' is missing: give an MQTT topic, or # for all");
        }
        String fault = AddressFilter.fault(text);
        if (fault != null) {
            throw AdminCall.invalid("'filter': " + fault);
        }
        var filter = new AddressFilter(text);
        if (filter.shared()) {
            throw AdminCall.invalid("'filter': shared subscriptions get no retained messages");
        }
        return filter;
    }

    private static Map<String, Object> row(Retained retained) {
        Message message = retained.message();
        long lifetime = message.expirySeconds();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", message.address().toString());
        row.put("timestamp", retained.timestampMillis());
        row.put("qos", message.qos());
        row.put("valueBytes", message.payload().readableBytes());
        row.put("expires", lifetime < 0 ? null : retained.timestampMillis() + lifetime * 1_000);
        return row;
    }
}
