// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupSettings;
import io.mortise.protocol.rocketmq.core.Groups;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Handles mqadmin requests that read, change or delete consumer group settings. */
final class GroupAdministration {
    private final Remoting remoting;
    private final Groups groups;

    GroupAdministration(Remoting remoting) {
        this.remoting = remoting;
        this.groups = remoting.services().groups();
    }

    void update(Request request) {
        request.after(update(request, request.json()), _ -> request.reply());
    }

    void updateList(Request request) {
        CompletionStage<?> done = completedFuture(null);
        for (Fields config : request.json().objects("groupConfigList")) {
            done = done.thenCompose(_ -> update(request, config));
        }
        request.after(done, _ -> request.reply());
    }

    private CompletionStage<?> update(Request request, Fields config) {
        var group =
                new GroupId(request.caller().tenant(), Names.checkGroup(config.text("groupName")));
        GroupSettings settings = GroupSettings.of(config);
        var _ = settings.retryMillis(); // rejects an invalid policy now, not when consumers start
        if (config.integer("retryQueueNums", 1) != 1
                || !config.object("attributes").values().isEmpty()) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "Mortise supports only groups with one retry queue and no attributes");
        }
        return remoting.audit(
                request,
                "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP",
                "group " + group.name(),
                () -> {
                    request.caller().require(Operation.ALTER, ResourceType.GROUP, group.name());
                    return groups.configure(group, settings);
                });
    }

    void delete(Request request) {
        Fields fields = request.fields();
        boolean progress = fields.flag("cleanOffset", fields.flag("removeOffset", false));
        remoting.audited(
                request,
                "DELETE_SUBSCRIPTIONGROUP",
                "group " + Names.checkGroup(fields.text("groupName")),
                () ->
                        groups.delete(
                                Remoting.group(request, Operation.DELETE, "groupName"), progress));
    }

    void config(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "group");
        if (!groups.exists(group)) {
            throw Groups.unknown(group.name());
        }
        request.replyJson(config(group.name(), groups.settings(group)));
    }

    void configs(Request request) {
        Map<String, Object> table = new TreeMap<>();
        groups.all(request.caller().tenant())
                .forEach(
                        (name, settings) -> {
                            if (request.caller().sees(ResourceType.GROUP, name)) {
                                table.put(name, config(name, settings));
                            }
                        });
        request.replyJson(Map.of("subscriptionGroupTable", table));
    }

    private static Object config(String name, GroupSettings settings) {
        Map<String, Object> config = JsonWriter.object("groupName", name, "retryQueueNums", 1);
        config.putAll(settings.json());
        return config;
    }
}
