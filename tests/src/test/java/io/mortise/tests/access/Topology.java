// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import io.mortise.tests.access.Rule.Kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The topics, exchanges and queues of a scenario, and the places where mapping.md says that each
 * marked message is stored. {@link TenantOwner} creates them in the broker.
 */
final class Topology {
    static final String STREAM = "log";
    static final String GROUP = "team";

    static final List<String> SHARED_TOPICS =
            List.of("factory", "payroll", "news", "shop.orders", "desk", Names.CATCH_ALL);

    static final List<String> TOPICS =
            Stream.concat(
                            SHARED_TOPICS.stream(),
                            Stream.of(
                                    "amq.default",
                                    "amq.exchange.orders",
                                    "amq.exchange.hr",
                                    "amq.exchange.dlx",
                                    "amq.transient",
                                    "amq.queue.log",
                                    "rocketmq.retry.team",
                                    "rocketmq.dlq.team"))
                    .toList();

    /** The topics to which users try to write with protocols that know no addresses. */
    static final List<String> WRITABLE_TOPICS =
            Stream.concat(SHARED_TOPICS.stream(), Stream.of("amq.default", "amq.exchange.orders"))
                    .toList();

    /** The classic queues that hold messages. */
    static final List<String> QUEUES =
            List.of(
                    "jobs",
                    "salaries",
                    "billing",
                    "staff",
                    "archive",
                    "lobby",
                    "plant",
                    "everything",
                    "mirrored",
                    "parked",
                    "audit");

    /** The filters with which users subscribe. */
    static final List<String> FILTERS =
            List.of(
                    "#",
                    "+/+",
                    "+/secret",
                    "+/+/#",
                    "factory",
                    "factory/#",
                    "factory/secret",
                    "factory/+/temp",
                    "factory/a.b",
                    "payroll/#",
                    "news/today",
                    "shop.orders/+",
                    "desk/+/#",
                    "/home/door",
                    "amq.default/#",
                    "amq.default/+",
                    "amq.default/jobs",
                    "amq.default/salaries",
                    "amq.default/everything",
                    "amq.exchange.orders/#",
                    "amq.exchange.hr/raise",
                    "amq.exchange.dlx/#",
                    "amq.transient/+/hello",
                    "amq.transient/chat/#",
                    "amq.queue.log",
                    "rocketmq.retry.team/#",
                    "rocketmq.dlq.team/#");

    private static final List<String> SOURCES =
            List.of(
                    "factory/#",
                    "factory/secret",
                    "payroll/#",
                    "news/#",
                    "shop.orders/+",
                    "/home/#");

    /** The queue or exchange whose messages an internal address stores. */
    record Source(Kind kind, String name) {}

    /** The filters of the bindings of {@code amq.topic} that the seed chooses. */
    record Feeds(String plant, String mirror, String stream, String expiring, String audit) {}

    private final List<String> addresses =
            new ArrayList<>(
                    List.of(
                            "factory",
                            "factory/line1/temp",
                            "factory/secret",
                            "factory/press/set",
                            "factory/a.b",
                            "payroll/june",
                            "news/today",
                            "shop.orders/eu",
                            "/home/door"));
    private final Feeds feeds;
    private final List<Message> messages = new ArrayList<>();

    /** The filters of the queues that read messages where they are stored. */
    private final Map<String, String> filters = new HashMap<>();

    /** The filters of the queues that get a copy of each message through an exchange. */
    private final Map<String, String> copying = new TreeMap<>();

    Topology(Scenario scenario, Random random) {
        Supplier<String> source = () -> SOURCES.get(random.nextInt(SOURCES.size()));
        feeds =
                new Feeds(
                        source.get(),
                        source.get(),
                        source.get(),
                        source.get(),
                        random.nextBoolean() ? "amq.default/salaries" : "amq.exchange.orders/#");
        scenario.users().stream().limit(2).forEach(it -> addresses.add(deskOf(it)));
        filters.putAll(
                Map.of(
                        "billing",
                        "amq.exchange.orders/new",
                        "staff",
                        "amq.exchange.hr/#",
                        "lobby",
                        "amq.transient/chat/hello",
                        "parked",
                        "amq.exchange.dlx/dead",
                        "plant",
                        feeds.plant(),
                        "audit",
                        feeds.audit()));
        copying.putAll(Map.of("everything", "#", "mirrored", feeds.mirror()));
    }

    static String deskOf(User user) {
        return "desk/" + user.name() + "/note";
    }

    static Source sourceOf(String address) {
        String[] levels = (address + "/").split("/", -1);
        String name = levels[0].substring(levels[0].lastIndexOf('.') + 1);
        return switch (levels[0]) {
            case "amq.default" -> new Source(Kind.QUEUE, levels[1]);
            case "amq.transient" -> new Source(Kind.EXCHANGE, levels[1]);
            default ->
                    new Source(
                            levels[0].startsWith("amq.queue.") ? Kind.QUEUE : Kind.EXCHANGE, name);
        };
    }

    Feeds feeds() {
        return feeds;
    }

    /** Returns the addresses that all protocols share. */
    List<String> addresses() {
        return List.copyOf(addresses);
    }

    /** Returns the addresses to which users try to write. */
    List<String> targets() {
        return Stream.concat(
                        addresses.stream(),
                        Stream.of("amq.default/salaries", "amq.exchange.orders/new"))
                .toList();
    }

    /** Records a message at a shared address, with its copies and its dead letter. */
    void routed(Message message) {
        messages.add(message);
        copying.forEach((queue, filter) -> copyIfMatches(message, filter, "amq.default/" + queue));
        copyIfMatches(message, feeds.stream(), "amq.queue." + STREAM);
        copyIfMatches(message, feeds.expiring(), "amq.exchange.dlx/dead");
    }

    /** Records a message that no binding copies. */
    void stored(Message message) {
        messages.add(message);
    }

    private void copyIfMatches(Message message, String filter, String target) {
        if (Names.matches(filter, message.address())) {
            messages.add(message.copyAt(target));
        }
    }

    List<Message> messages() {
        return List.copyOf(messages);
    }

    List<Message> matching(String filter) {
        return select(it -> Names.matches(filter, it.address()));
    }

    /** Returns the messages of a subscription. A leading wildcard skips the copies for queues. */
    List<Message> subscribedBy(String filter) {
        return matching(filter).stream()
                .filter(
                        it ->
                                !Names.beginsWithWildcard(filter)
                                        || it.origin() == null
                                        || !it.address().matches("amq\\.(default/|queue\\.).*"))
                .toList();
    }

    List<Message> inTopic(String topic) {
        return select(it -> it.topic().equals(topic));
    }

    List<Message> inQueue(String queue) {
        return queue.equals(STREAM)
                ? inTopic("amq.queue." + STREAM)
                : select(
                        it ->
                                it.address().equals("amq.default/" + queue)
                                        || (filters.containsKey(queue)
                                                && Names.matches(
                                                        filters.get(queue), it.address())));
    }

    /** Returns the messages that a user's binding of {@code amq.topic} selects. */
    List<Message> boundBy(String filter) {
        return Names.beginsWithWildcard(filter)
                ? select(
                        it ->
                                !Names.isInternal(it.address())
                                        && Names.matches(filter, it.address()))
                : matching(filter);
    }

    /** Returns true if a queue gets a message by a key of {@code amq.topic} with {@code amq%2E}. */
    boolean isTapped(String queue, Message message) {
        return queue.equals("audit") && Names.matches(feeds.audit(), message.address());
    }

    /** Returns false for the internal topics to which no binding or dead letter route leads. */
    boolean mayHoldCopies(String topic) {
        return !topic.equals("amq.exchange.orders") && !topic.equals("amq.exchange.hr");
    }

    private List<Message> select(Predicate<Message> wanted) {
        return messages.stream().filter(wanted).toList();
    }

    /** Returns the addresses that a record's key can name in a writable topic. */
    List<String> keyedTargets() {
        return targets().stream()
                .filter(it -> it.contains("/") && WRITABLE_TOPICS.contains(Names.topic(it)))
                .toList();
    }
}
