// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.remote.LossPreview;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
                call ->
                        describe(
                                require(service).previewLoss(abandonedGroup(call.query("group")))));
        router.route(
                "POST",
                "/remote/rebuild",
                Right.toBroker(Operation.ALTER),
                call -> rebuild(require(service), topics, call));
    }

    private static Object describe(LossPreview.Findings found) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("lostRecords", found.lostRecords());
        row.put("lost", found.lost());
        row.put("unreachable", found.unreachable());
        row.put("unchecked", found.unchecked());
        return new Guard(true, null, false).answer(row, PackLosses.of(found));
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
        Guard guard = Guard.of(call.optionalBody(Guard.members()));
        boolean guarded = guard.isPreview() || guard.isConfirmation();
        LossPreview.Findings found =
                guarded && query.flag("skipLost") ? service.previewLoss(null) : null;
        Loss expected =
                Loss.sum(
                        List.of(
                                found == null ? Loss.NONE : PackLosses.of(found),
                                guarded && query.flag("takeOver")
                                        ? ofTakeOver(service.foreignClaims())
                                        : Loss.NONE));
        if (guard.isPreview()) {
            return guard.answer(Map.of("deletedObjects", 0), expected);
        }
        guard.admit(expected);
        LostRecords lost = found == null ? new LostRecords() : LostRecords.shownBy(found);
        Map<String, Object> answer = new LinkedHashMap<>();
        try {
            LostRecords skipped = query.flag("skipLost") ? lost : null;
            answer.put(
                    "deletedObjects",
                    Stages.join(
                            query.flag("takeOver")
                                    ? service.takeOver(skipped, it -> guard.admit(ofTakeOver(it)))
                                    : service.sync(false, skipped)));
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
        return guard.answer(answer, new Loss(lost.count(), 0, lost.ranges(), List.of()));
    }

    /**
     * This broker cannot count the records of another one, so the bound is that broker's claim,
     * which each of its cycles renews.
     */
    private static Loss ofTakeOver(List<String> foreignClaims) {
        return foreignClaims.isEmpty()
                ? new Loss(
                        0,
                        0,
                        List.of(
                                "no other broker has claimed the store. Objects that this broker"
                                        + " does not know are deleted after a day"),
                        List.of())
                : Loss.sum(
                        foreignClaims.stream()
                                .map(
                                        it ->
                                                Loss.finding(
                                                        "the broker that has claimed the store with"
                                                                + " "
                                                                + it
                                                                + " is fenced, and its records are"
                                                                + " deleted after a day"))
                                .toList());
    }

    private static @Nullable Integer abandonedGroup(AdminCall.Query query) {
        return query.has("group") ? (int) query.number("group", 0, 1, Integer.MAX_VALUE) : null;
    }

    private static Object rebuild(TierService service, BrokerTopics topics, AdminCall call) {
        AdminCall.Body body =
                call.optionalBody(Guard.members("topic", "apply", "takeOver", "force"));
        String name = body.optional("topic");
        Topic topic = name == null ? null : topics.find(call.tenant(), name);
        if (name != null && topic == null) {
            throw new RefusedException(Reason.UNKNOWN_TOPIC, "there is no topic '" + name + "'");
        }
        Guard guard = Guard.of(body, body.flag("preview") || !body.flag("apply"));
        Loss takeOver = body.flag("takeOver") ? ofTakeOver(service.foreignClaims()) : Loss.NONE;
        Predicate<Rebuild.Row> accepted =
                row -> {
                    guard.admit(lossOf(row));
                    return guard.isForced() || guard.isConfirmation();
                };
        var request =
                new Rebuild.Request(
                        topic == null ? null : topic.id(),
                        !guard.isPreview(),
                        body.flag("takeOver"),
                        accepted,
                        claims -> guard.admit(ofTakeOver(claims)));
        Rebuild.Report report = service.rebuild(request).toCompletableFuture().join();
        Stream<Loss> losses =
                report.partitions().stream().filter(it -> !it.complete()).map(RemoteRoutes::lossOf);
        return guard.answer(report, Loss.sum(Stream.concat(losses, Stream.of(takeOver)).toList()));
    }

    private static Loss lossOf(Rebuild.Row row) {
        String finding =
                "the index of topic '%s' partition %d differs from the lost one, and lacks %d offsets"
                        .formatted(row.topic(), row.partition(), row.missingOffsets());
        String subject = row.tenant() + " " + finding + " " + row.gaps();
        return new Loss(row.missingOffsets(), 0, List.of(finding), List.of(Loss.mark(subject, 0)));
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
