// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.GroupLag;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.ListOrder;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.StoppedGroupOwners;
import io.mortise.kernel.attention.StuckGroups;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.load.Load;
import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroupChanges;
import io.mortise.spi.protocol.ConsumerGroupHolds;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.protocol.ConsumerGroups.Assignment;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Member;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code /groups}: consumer groups and their lag. Each protocol has its own namespace of groups.
 * Without {@code ?protocol=}, a name refers to the group of the alphabetically first protocol that
 * has a group of that name.
 */
final class GroupRoutes {
    private final RunningProtocols protocols;
    private final Topics topics;
    private final MessageBrowser browser;
    private final Load load;
    private final StuckGroups stuck;
    private final StoppedGroupOwners stopped;

    /** Held from the check of a change's bounds to its commit, so that no other one intervenes. */
    private final Lock changeLock = new ReentrantLock();

    private GroupRoutes(
            RunningProtocols protocols,
            Topics topics,
            MessageBrowser browser,
            Load load,
            StuckGroups stuck,
            StoppedGroupOwners stopped) {
        this.browser = browser;
        this.load = load;
        this.stuck = stuck;
        this.stopped = stopped;
        this.protocols = protocols;
        this.topics = topics;
    }

    /** Adds the routes. */
    static void add(
            AdminRouter router,
            RunningProtocols protocols,
            Topics topics,
            MessageBrowser browser,
            Load load,
            StuckGroups stuck,
            StoppedGroupOwners stopped) {
        var routes = new GroupRoutes(protocols, topics, browser, load, stuck, stopped);
        router.route("GET", "/groups", Right.CHECKED_BY_HANDLER, routes::list);
        router.route(
                "GET",
                "/groups/{name}",
                Right.to(Operation.DESCRIBE, ResourceType.GROUP),
                routes::details);
        router.route(
                "GET",
                "/groups/{name}/history",
                Right.to(Operation.DESCRIBE, ResourceType.GROUP),
                routes::history);
        // The rights that Kafka requires to commit offsets and to delete a group.
        router.route(
                "POST",
                "/groups/{name}/reset",
                Right.to(Operation.READ, ResourceType.GROUP),
                routes::reset);
        router.route(
                "POST",
                "/groups/{name}/create",
                Right.to(Operation.READ, ResourceType.GROUP),
                routes::create);
        router.route(
                "POST",
                "/groups/{name}/delete-offsets",
                Right.to(Operation.DELETE, ResourceType.GROUP),
                routes::deleteOffsets);
        Guard.addDeletion(
                router,
                "/groups/{name}",
                Right.to(Operation.DELETE, ResourceType.GROUP),
                routes::delete);
    }

    record Named(String protocol, ConsumerGroups owner, String name) {
        @Nullable Group read(TenantId tenant) {
            return RunningProtocols.findGroup(owner, tenant, name);
        }
    }

    private record Found(String protocol, ConsumerGroups owner, Group group) {
        ConsumerGroupChanges changes() {
            if (owner instanceof ConsumerGroupChanges changes) {
                return changes;
            }
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "the plugin of group '"
                            + group.name()
                            + "' does not support changing groups: upgrade the plugin");
        }
    }

    private Object list(AdminCall call) {
        AdminCall.Query query = call.query("limit", "after", "search", "protocol", "sort");
        Page<Named> page = Page.of(query);
        TenantId tenant = call.tenant();
        Function<Named, Rates> rates = it -> rates(call, it.read(tenant));
        var order =
                new ListOrder<Named>(
                        query,
                        rates,
                        Map.of(
                                "lag",
                                it -> (double) visibleLag(call, it.read(tenant)).total(),
                                "growth",
                                rates.andThen(it -> it.messagesIn() - it.messagesOut())::apply));
        Set<String> listed = new HashSet<>();
        for (Map.Entry<String, ConsumerGroups> each : owners(call).entrySet()) {
            ConsumerGroups owner = each.getValue();
            for (String name : owner.groupNames(call.tenant()).toCompletableFuture().join()) {
                if (page.matches(name)
                        && call.allows(Operation.DESCRIBE, ResourceType.GROUP, name)) {
                    // Another protocol's group of the same name sorts directly after the first.
                    String key = listed.add(name) ? name : name + '\1' + each.getKey();
                    var named = new Named(each.getKey(), owner, name);
                    page.offer(order.key(named, key), named);
                }
            }
        }
        Map<String, Object> answer =
                page.answer(
                        "groups",
                        named -> {
                            Group group = named.read(call.tenant());
                            return group == null ? null : row(call, named.protocol(), group, false);
                        });
        answer.put("stoppedPlugins", stopped.in(tenant));
        return answer;
    }

    /** Returns the groups of all protocols, or of the one in the query, by protocol name. */
    private Map<String, ConsumerGroups> owners(AdminCall call) {
        String wanted = call.anyQuery().text("protocol");
        Map<String, ConsumerGroups> owners = new TreeMap<>(protocols.with(ConsumerGroups.class));
        owners.keySet().removeIf(it -> !wanted.isEmpty() && !it.equalsIgnoreCase(wanted));
        return owners;
    }

    private Found existing(AdminCall call) {
        String name = call.variable("name");
        for (Map.Entry<String, ConsumerGroups> each : owners(call).entrySet()) {
            Group group = new Named(each.getKey(), each.getValue(), name).read(call.tenant());
            if (group != null) {
                return new Found(each.getKey(), each.getValue(), group);
            }
        }
        List<String> unasked = stopped.in(call.tenant());
        String protocol = call.anyQuery().text("protocol");
        throw new RefusedException(
                Reason.UNKNOWN_RESOURCE,
                "there is no group '"
                        + name
                        + (protocol.isEmpty() ? "'" : "' of the protocol '" + protocol + "'")
                        + (unasked.isEmpty()
                                ? ""
                                : ", unless it belongs to a plugin that does not run: "
                                        + String.join(", ", unasked)));
    }

    private Object details(AdminCall call) {
        Found found = existing(call);
        return row(call, found.protocol(), found.group(), true);
    }

    /**
     * The history is a sum over the group's topics, so the caller must be allowed to see them all.
     */
    private Object history(AdminCall call) {
        Group group = existing(call).group();
        if (visiblePositions(call, group).count() < group.positions().size()) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the history of a group needs the right to describe all its topics");
        }
        return Map.of("samples", load.groups().history(call.tenant(), group.name()));
    }

    private static Stream<Position> visiblePositions(AdminCall call, @Nullable Group group) {
        return group == null
                ? Stream.empty()
                : group.positions().stream()
                        .filter(
                                it ->
                                        call.allows(
                                                Operation.DESCRIBE,
                                                ResourceType.TOPIC,
                                                it.topic()));
    }

    private GroupLag visibleLag(AdminCall call, @Nullable Group group) {
        return group == null
                ? new GroupLag(List.of(), true)
                : GroupLag.of(
                        topics,
                        call.tenant(),
                        group,
                        it -> call.allows(Operation.DESCRIBE, ResourceType.TOPIC, it));
    }

    private Rates rates(AdminCall call, @Nullable Group group) {
        return group == null
                ? Rates.ZERO
                : visiblePositions(call, group)
                        .map(Position::topic)
                        .distinct()
                        .map(it -> load.groupsByTopic().of(call.tenant(), group.name(), it))
                        .reduce(Rates.ZERO, Rates::plus);
    }

    private Object reset(AdminCall call) {
        GroupReset reset = GroupReset.of(call, topics, browser);
        return change(call, reset.isPreview(), () -> reset(call, reset));
    }

    /** Runs the preview or the change of the existing group that a request names. */
    private Object change(AdminCall call, boolean preview, Supplier<Object> change) {
        return preview ? change.get() : exclusively(call, existing(call).owner(), change);
    }

    /** Runs a check and a change, while neither operators nor clients change the positions. */
    private Object exclusively(AdminCall call, ConsumerGroups owner, Supplier<Object> change) {
        changeLock.lock();
        try (Registration _ =
                owner instanceof ConsumerGroupHolds holds
                        ? holds.holdCommits(call.tenant(), call.variable("name"))
                                .toCompletableFuture()
                                .join()
                        : () -> {}) {
            return change.get();
        } finally {
            changeLock.unlock();
        }
    }

    private Object reset(AdminCall call, GroupReset reset) {
        Found found = existing(call);
        List<GroupReset.Move> moves = reset.moves(found.group());
        if (!reset.isPreview()) {
            found.changes()
                    .moveGroup(call.tenant(), found.group().name(), positions(moves))
                    .toCompletableFuture()
                    .join();
        }
        return reset.answer(moves);
    }

    private static List<Position> positions(List<GroupReset.Move> moves) {
        return moves.stream().map(it -> new Position(it.topic(), it.partition(), it.to())).toList();
    }

    private Object create(AdminCall call) {
        String wanted = call.query("protocol").text("protocol");
        String protocol = wanted.isEmpty() ? "kafka" : wanted.toLowerCase(Locale.ROOT);
        GroupReset start = GroupReset.of(call, topics, browser);
        ConsumerGroups owner = protocols.with(ConsumerGroups.class).get(protocol);
        if (owner == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "no running protocol '" + protocol + "' has consumer groups");
        }
        Supplier<Object> creation = () -> create(call, protocol, owner, start);
        return start.isPreview() ? creation.get() : exclusively(call, owner, creation);
    }

    private static Object create(
            AdminCall call, String protocol, ConsumerGroups owner, GroupReset start) {
        String name = call.variable("name");
        if (new Named(protocol, owner, name).read(call.tenant()) != null) {
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS,
                    "group '" + name + "' exists already: reset its offsets instead");
        }
        var absent = new Found(protocol, owner, new Group(name, "", List.of(), List.of()));
        List<GroupReset.Move> moves = start.moves(absent.group());
        if (!start.isPreview()) {
            absent.changes()
                    .createGroup(call.tenant(), name, positions(moves))
                    .toCompletableFuture()
                    .join();
        }
        return start.answer(moves);
    }

    private Object deleteOffsets(AdminCall call) {
        call.query("protocol");
        AdminCall.Body body = call.body(Guard.members("topic"));
        String topic = body.text("topic");
        call.require(Operation.READ, ResourceType.TOPIC, topic);
        Guard guard = Guard.of(body);
        return change(call, guard.isPreview(), () -> deleteOffsets(call, topic, guard));
    }

    private Object deleteOffsets(AdminCall call, String topic, Guard guard) {
        Found found = existing(call);
        List<Position> positions =
                found.group().positions().stream().filter(it -> it.topic().equals(topic)).toList();
        if (positions.isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "group '%s' has no offsets in topic '%s'"
                            .formatted(found.group().name(), topic));
        }
        return guard.perform(
                Map.of("partitions", positions.size(), "lag", lag(call, positions)),
                lossOf(call, found, positions),
                () ->
                        found.changes()
                                .deletePositions(call.tenant(), found.group().name(), topic)
                                .toCompletableFuture()
                                .join());
    }

    private Object delete(AdminCall call, Guard guard) {
        return change(
                call,
                guard.isPreview(),
                () -> {
                    Found found = existing(call);
                    return guard.perform(
                            Map.of(),
                            lossOf(call, found, found.group().positions()),
                            () ->
                                    found.changes()
                                            .deleteGroup(call.tenant(), found.group().name())
                                            .toCompletableFuture()
                                            .join());
                });
    }

    /**
     * Returns the loss of positions. Its bound is their offsets and not their lag, because the
     * records stay, and the lag of an abandoned group grows all the time.
     */
    private Loss lossOf(AdminCall call, Found found, List<Position> positions) {
        String name = found.group().name();
        List<Position> visible =
                positions.stream()
                        .filter(
                                it ->
                                        call.allows(
                                                Operation.DESCRIBE, ResourceType.TOPIC, it.topic()))
                        .toList();
        String finding =
                "group '%s' has positions in %d partitions, with a lag of %d"
                        .formatted(name, visible.size(), lag(call, visible));
        String subject =
                found.protocol()
                        + " "
                        + name
                        + " "
                        + positions.stream().map(Position::toString).sorted().toList();
        return new Loss(visible.size(), 0, List.of(finding), List.of(Loss.mark(subject, 0)));
    }

    private long lag(AdminCall call, List<Position> positions) {
        var group = new Group("", "", List.of(), positions);
        return GroupLag.of(topics, call.tenant(), group, _ -> true).total();
    }

    private Object row(AdminCall call, String protocol, Group group, boolean whole) {
        TenantId tenant = call.tenant();
        GroupLag lag = visibleLag(call, group);
        List<Object> positions = new ArrayList<>();
        List<Object> uncommitted = new ArrayList<>();
        Set<Assignment> stalled =
                stuck.of(protocol, tenant, group.name()).stream()
                        .filter(
                                it ->
                                        call.allows(
                                                Operation.DESCRIBE, ResourceType.TOPIC, it.topic()))
                        .map(it -> new Assignment(it.topic(), it.partition()))
                        .collect(Collectors.toSet());
        for (GroupLag.PartitionLag partition : lag.partitions()) {
            Position position = partition.position();
            Map<String, Object> each = new LinkedHashMap<>();
            each.put("topic", position.topic());
            each.put("partition", position.partition());
            each.put("offset", position.offset());
            each.put("end", partition.end());
            each.put("lag", partition.lag());
            each.put("lagKnown", partition.isKnown());
            each.put("stalled", stalled.contains(partition.assignment()));
            (partition.committed() ? positions : uncommitted).add(each);
        }
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", group.name());
        row.put("protocol", protocol);
        row.put("state", group.state());
        row.put(
                "members",
                whole
                        ? group.members().stream().map(it -> visible(call, it)).toList()
                        : group.members().size());
        row.put("lag", lag.total());
        row.put("lagKnown", lag.known());
        row.put("stalled", !stalled.isEmpty());
        row.put("rates", rates(call, group));
        if (whole) {
            row.put("positions", positions);
            row.put("uncommitted", uncommitted);
        }
        return row;
    }

    /** Omits the assignments in topics that the caller may not describe. */
    private static Member visible(AdminCall call, Member member) {
        return new Member(
                member.name(),
                member.address(),
                member.assignments().stream()
                        .filter(
                                it ->
                                        call.allows(
                                                Operation.DESCRIBE, ResourceType.TOPIC, it.topic()))
                        .sorted(
                                Comparator.comparing(Assignment::topic)
                                        .thenComparingInt(Assignment::partition))
                        .toList());
    }
}
