// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.remote.LostRecords;
import io.mortise.kernel.remote.Rebuild;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * {@code /remote}: the state, the synchronization, the check and the repair of the object store.
 */
final class RemoteRoutes {
    private RemoteRoutes() {}

    /**
     * Adds the routes.
     *
     * @param service null if the broker has no object store
     * @param backupGaps describes what the last backup lacks, or returns null
     */
    static void add(
            AdminRouter router,
            BrokerTopics topics,
            @Nullable TierService service,
            Supplier<Object> status,
            Supplier<@Nullable String> backupGaps) {
        router.route(
                "GET",
                "/remote",
                Right.toBroker(Operation.DESCRIBE),
                call -> {
                    if (service == null && call.anyQuery().flag("optional")) {
                        return noStore();
                    }
                    require(service);
                    return status.get();
                });
        router.route(
                "POST",
                "/remote/sync",
                Right.toBroker(Operation.ALTER),
                call -> sync(require(service), router, call, backupGaps));
        router.route(
                "POST",
                "/remote/check",
                Right.toBroker(Operation.ALTER),
                _ -> require(service).check());
        router.route(
                "POST",
                "/remote/preview-loss",
                Right.toBroker(Operation.ALTER),
                call -> require(service).previewLoss(abandonedGroup(call.query("group"))));
        router.route(
                "POST",
                "/remote/rebuild",
                Right.toBroker(Operation.ALTER),
                call ->
                        require(service)
                                .rebuild(rebuildRequest(topics, call))
                                .toCompletableFuture()
                                .join());
    }

    private static Object noStore() {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("store", null);
        row.put("configured", false);
        row.put("state", "unavailable");
        row.put("reason", null);
        row.put("warnings", List.of());
        row.put("remoteBytes", 0);
        row.put("uploadLagBytes", 0);
        row.put("lastBackupTimestamp", null);
        return row;
    }

    private static Object sync(
            TierService service,
            AdminRouter router,
            AdminCall call,
            Supplier<@Nullable String> backupGaps) {
        AdminCall.Query query = call.query("takeOver", "skipLost");
        var lost = new LostRecords();
        Map<String, Object> answer = new LinkedHashMap<>();
        try {
            answer.put(
                    "deletedObjects",
                    Stages.join(
                            service.sync(
                                            query.flag("takeOver"),
                                            query.flag("skipLost") ? lost : null)
                                    .toCompletableFuture()));
        } catch (RefusedException failed) {
            String gaps = backupGaps.get();
            throw new RefusedException(
                    failed.refusal().reason(),
                    failed.refusal().message()
                            + (lost.count() == 0
                                    ? ""
                                    : ". "
                                            + lost.count()
                                            + " records were given up before; the audit log names"
                                            + " them")
                            + (gaps == null ? "" : "; " + gaps));
        } finally {
            lost.ranges()
                    .forEach(
                            range ->
                                    router.audit()
                                            .record(call.change("SkipLostRecords", range))
                                            .toCompletableFuture()
                                            .join());
        }
        if (query.flag("skipLost")) {
            answer.put("lostRecords", lost.count());
            answer.put("lost", lost.ranges());
        }
        String newer = service.newerObjects();
        String warning = newer == null ? backupGaps.get() : newer;
        if (warning != null) {
            answer.put("warning", warning);
        }
        return answer;
    }

    private static @Nullable Integer abandonedGroup(AdminCall.Query query) {
        return query.has("group") ? (int) query.number("group", 0, 1, Integer.MAX_VALUE) : null;
    }

    private static Rebuild.Request rebuildRequest(BrokerTopics topics, AdminCall call) {
        AdminCall.Body body = call.optionalBody("topic", "apply", "takeOver", "force");
        String name = body.optional("topic");
        Topic topic = name == null ? null : topics.find(call.tenant(), name);
        if (name != null && topic == null) {
            throw new RefusedException(Reason.UNKNOWN_TOPIC, "there is no topic '" + name + "'");
        }
        return new Rebuild.Request(
                topic == null ? null : topic.id(),
                body.flag("apply"),
                body.flag("takeOver"),
                body.flag("force"));
    }

    private static TierService require(@Nullable TierService service) {
        if (service == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "this broker has no object store; add the section remoteStorage to"
                            + " mortise.yaml");
        }
        return service;
    }
}
