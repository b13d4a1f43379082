// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.JsonBytes;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.TopicRoutes;
import io.mortise.kernel.held.HeldDirectory;
import io.mortise.kernel.held.HeldDirectory.Delayed;
import io.mortise.kernel.held.HeldDirectory.Position;
import io.mortise.kernel.held.HeldDirectory.Summary;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.HeldMessages.Held;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code /delayed}: lists and cancels the delayed messages of each topic. */
final class DelayedRoutes {
    private static final Pattern CURSOR = Pattern.compile("([0-9]{1,19}):([0-9]{1,19})");

    private final BrokerTopics topics;
    private final HeldDirectory held;

    private DelayedRoutes(BrokerTopics topics, HeldDirectory held) {
        this.topics = topics;
        this.held = held;
    }

    /** Adds the routes. */
    static void add(AdminRouter router, BrokerTopics topics, HeldDirectory held) {
        var routes = new DelayedRoutes(topics, held);
        Right delete = Right.to(Operation.DELETE, ResourceType.TOPIC);
        router.route("GET", "/delayed", Right.CHECKED_BY_HANDLER, routes::summaries);
        router.route(
                "GET",
                "/delayed/{name}",
                Right.to(Operation.READ, ResourceType.TOPIC),
                routes::messages);
        Guard.addDeletion(router, "/delayed/{name}", delete, routes::cancelAll);
        Guard.addDeletion(router, "/delayed/{name}/{id}", delete, routes::cancel);
    }

    private Object summaries(AdminCall call) {
        Page<Summary> page = Page.of(call);
        for (Summary summary : held.summaries().toCompletableFuture().join()) {
            String name = summary.topic().name();
            if (summary.topic().tenant().equals(call.tenant())
                    && page.matches(name)
                    && call.allows(Operation.DESCRIBE, ResourceType.TOPIC, name)) {
                page.offer(name, summary);
            }
        }
        return page.answer("delayed", DelayedRoutes::row);
    }

    private static Object row(Summary summary) {
        long nextDue = summary.nextDueMillis();
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("topic", summary.topic().name());
        row.put("delayed", summary.delayed());
        row.put("undecided", summary.undecided());
        row.put("nextDue", nextDue == HeldDirectory.NOT_DUE ? null : nextDue);
        return row;
    }

    private Object messages(AdminCall call) {
        AdminCall.Query query = call.query("limit", "after", "valueBytes");
        Topic topic = TopicRoutes.topic(topics, call);
        int max = HeldDirectory.MAX_PAGE_MESSAGES;
        int limit = (int) query.number("limit", max, 1, max);
        int valueBytes = (int) query.number("valueBytes", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
        HeldDirectory.Page page =
                held.list(topic, position(query.text("after")), limit, true)
                        .toCompletableFuture()
                        .join();
        Position next = page.next();
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put(
                "messages", page.messages().stream().map(it -> row(call, it, valueBytes)).toList());
        answer.put("next", next == null ? null : next.dueMillis() + ":" + next.id());
        return answer;
    }

    private static @Nullable Position position(String after) {
        if (after.isEmpty()) {
            return null;
        }
        Matcher parts = CURSOR.matcher(after);
        if (!parts.matches()) {
            throw AdminCall.invalid("'after' must be the 'next' of the previous page");
        }
        return new Position(number("after", parts.group(1)), number("after", parts.group(2)));
    }

    private static long number(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw AdminCall.invalid("'%s': '%s' is not a 64-bit number".formatted(name, text));
        }
    }

    private static Map<String, Object> row(AdminCall call, Delayed delayed, int valueBytes) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("id", delayed.id());
        row.put("partition", delayed.partition());
        row.put("due", delayed.dueMillis());
        Held content = delayed.content();
        if (content != null && call.rights().allowMessage(call.tenant(), address(content))) {
            byte[] value = content.message().value();
            JsonBytes.put(row, "key", content.message().key());
            JsonBytes.put(row, "value", JsonBytes.cut(value, valueBytes));
            row.put("valueBytes", value == null ? 0 : value.length);
        }
        return row;
    }

    /**
     * Returns the MQTT topic that the message will have, because rules may deny a part of a topic.
     */
    private static String address(Held held) {
        String topic = held.topic().name();
        byte[] key = held.message().key();
        if (key == null || Address.fault(key) != null) {
            return topic;
        }
        return (TopicNames.keyIsAddress(topic) ? "" : topic + "/") + new String(key, UTF_8);
    }

    /** Returns the loss of all delayed messages of a topic. Blocks. */
    static Loss lossOfAll(HeldDirectory held, Topic topic, String noun) {
        HeldDirectory.Extent all = held.extent(topic).toCompletableFuture().join();
        String finding = "%s has %d delayed messages".formatted(noun, all.count());
        return Loss.marked(all.count(), finding, subject(topic), all.endId());
    }

    private static String subject(Topic topic) {
        return "delayed " + topic.id();
    }

    private Object cancelAll(AdminCall call, Guard guard) {
        call.query();
        Topic topic = TopicRoutes.topic(topics, call);
        long endId = guard.limits().applyAsLong(subject(topic));
        Loss loss =
                guard.isPreview()
                        ? lossOfAll(held, topic, "topic '" + topic.name() + "'")
                        : Loss.of(
                                held.cancelAll(topic, endId).toCompletableFuture().join(),
                                List.of());
        return guard.answer(Map.of("cancelled", loss.count()), loss);
    }

    private Object cancel(AdminCall call, Guard guard) {
        Topic topic = TopicRoutes.topic(topics, call);
        long id = number("id", call.variable("id"));
        if (guard.isPreview() && held.read(topic, id).toCompletableFuture().join() == null) {
            throw absent(topic, id);
        }
        String message = "delayed message %d of topic '%s'".formatted(id, topic.name());
        return guard.perform(
                Map.of("cancelled", 1),
                Loss.marked(1, message, message, 0),
                () -> {
                    if (!held.cancel(topic, id).toCompletableFuture().join()) {
                        throw absent(topic, id);
                    }
                });
    }

    private static RefusedException absent(Topic topic, long id) {
        return new RefusedException(
                Reason.UNKNOWN_RESOURCE,
                "topic '%s' has no delayed message %d. It may have become due"
                        .formatted(topic.name(), id));
    }
}
