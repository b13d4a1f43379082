// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroupChanges;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * {@code /groups}: groups of readers that keep their own positions, and how far behind they are.
 */
public final class GroupRoutes {
    private final RunningProtocols protocols;
    private final Topics topics;

    private GroupRoutes(RunningProtocols protocols, Topics topics) {
        this.protocols = protocols;
        this.topics = topics;
    }

    /** Adds the routes. */
    public static void add(AdminRouter router, RunningProtocols protocols, Topics topics) {
        var routes = new GroupRoutes(protocols, topics);
        router.route("GET", "/groups", Right.JUDGED_BY_HANDLER, routes::list);
        router.route(
                "GET",
                "/groups/{name}",
                Right.to(Operation.DESCRIBE, ResourceType.GROUP),
                routes::details);
        // The rights that Kafka asks for to commit offsets, and to delete a group.
        router.route(
                "POST",
                "/groups/{name}/reset",
                Right.to(Operation.READ, ResourceType.GROUP),
                routes::reset);
        router.route(
                "DELETE",
                "/groups/{name}",
                Right.to(Operation.DELETE, ResourceType.GROUP),
                routes::delete);
    }

    private record Named(ConsumerGroups owner, String name) {
        /** Null if there is no such group. */
        @Nullable Group read(TenantId tenant) {
            try {
                return owner.group(tenant, name).toCompletableFuture().join();
            } catch (CompletionException failed) {
                if (failed.getCause() instanceof RefusedException refused
                        && refused.refusal().reason() == Reason.UNKNOWN_RESOURCE) {
                    return null;
                }
                throw failed;
            }
        }
    }

    private record Found(ConsumerGroups owner, Group group) {
        ConsumerGroupChanges changes() {
            if (owner instanceof ConsumerGroupChanges changes) {
                return changes;
            }
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "the plugin of group '" + group.name() + "' cannot change it: upgrade it");
        }
    }

    private Object list(AdminCall call) {
        Page<Named> page = Page.of(call);
        for (ConsumerGroups owner : protocols.with(ConsumerGroups.class).values()) {
            for (String name : owner.groupNames(call.tenant()).toCompletableFuture().join()) {
                if (page.matches(name)
                        && call.allows(Operation.DESCRIBE, ResourceType.GROUP, name)) {
                    page.offer(name, new Named(owner, name));
                }
            }
        }
        return page.answer(
                "groups",
                named -> {
                    Group group = named.read(call.tenant());
                    return group == null ? null : row(call, group, false);
                });
    }

    private Found existing(AdminCall call) {
        String name = call.variable("name");
        for (ConsumerGroups owner : protocols.with(ConsumerGroups.class).values()) {
            Group group = new Named(owner, name).read(call.tenant());
            if (group != null) {
                return new Found(owner, group);
            }
        }
        throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no group '" + name + "'");
    }

    private Object details(AdminCall call) {
        return row(call, existing(call).group(), true);
    }

    private Object reset(AdminCall call) {
        GroupReset reset = GroupReset.of(call, topics);
        Found found = existing(call);
        List<GroupReset.Move> moves = reset.moves(found.group());
        if (!reset.isPreview()) {
            List<Position> positions =
                    moves.stream()
                            .map(it -> new Position(it.topic(), it.partition(), it.to()))
                            .toList();
            found.changes()
                    .moveGroup(call.tenant(), found.group().name(), positions)
                    .toCompletableFuture()
                    .join();
        }
        return Map.of("positions", moves);
    }

    private @Nullable Object delete(AdminCall call) {
        Found found = existing(call);
        found.changes()
                .deleteGroup(call.tenant(), found.group().name())
                .toCompletableFuture()
                .join();
        return null;
    }

    private Object row(AdminCall call, Group group, boolean whole) {
        TenantId tenant = call.tenant();
        long lag = 0;
        List<Object> positions = new ArrayList<>();
        for (Position position : group.positions()) {
            if (!call.allows(Operation.DESCRIBE, ResourceType.TOPIC, position.topic())) {
                continue;
            }
            long end = end(tenant, position);
            long behind = Math.max(0, end - position.offset());
            lag += behind;
            Map<String, Object> each = new LinkedHashMap<>();
            each.put("topic", position.topic());
            each.put("partition", position.partition());
            each.put("offset", position.offset());
            each.put("end", end);
            each.put("lag", behind);
            positions.add(each);
        }
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", group.name());
        row.put("state", group.state());
        row.put("members", whole ? group.members() : group.members().size());
        row.put("lag", lag);
        if (whole) {
            row.put("positions", positions);
        }
        return row;
    }

    /** -1 if the partition is not served, or there is no such topic any more. */
    private long end(TenantId tenant, Position position) {
        Topic topic = topics.find(tenant, position.topic());
        Partition partition =
                topic == null || position.partition() >= topic.partitionCount()
                        ? null
                        : topic.partition(position.partition());
        return partition == null ? -1 : partition.highWatermark();
    }
}
