// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.EngineCheck;
import io.mortise.kernel.partition.LogHost;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.security.Operation;
import io.mortise.spi.storage.StorageProblem;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * {@code /storage}: lists the storage engines and log directories, and checks the integrity of
 * stored data.
 */
public final class StorageRoutes {
    private final LogHost logs;
    private final Function<TopicId, String> topicName;
    private final Disks disks;

    /** The size of a file system, and the space that the broker can still use. */
    public record DiskUsage(long totalBytes, long freeBytes) {}

    /** Measures the file systems of the log directories. */
    public interface Disks {
        DiskUsage usage(LogDirectory directory) throws IOException;
    }

    private StorageRoutes(LogHost logs, Function<TopicId, String> topicName, Disks disks) {
        this.disks = disks;
        this.logs = logs;
        this.topicName = topicName;
    }

    /**
     * Adds the routes.
     *
     * @param copying returns true while this node copies logs from another one
     */
    public static void add(
            AdminRouter router,
            LogHost logs,
            Function<TopicId, String> topicName,
            Disks disks,
            BooleanSupplier copying) {
        var routes = new StorageRoutes(logs, topicName, disks);
        router.route("GET", "/storage", Right.toBroker(Operation.DESCRIBE), _ -> routes.storage());
        router.route(
                "POST",
                "/storage/{engine}/check",
                Right.toBroker(Operation.ALTER),
                call -> {
                    if (copying.getAsBoolean()) {
                        throw new RefusedException(
                                Reason.BUSY,
                                "this node is copying logs; check it when it is in sync");
                    }
                    return routes.check(call.variable("engine"));
                });
    }

    private Object storage() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("engines", engines());
        all.put("missingEngines", logs.missingEngines());
        all.put("directories", directories());
        return all;
    }

    private List<Object> directories() {
        List<Object> rows = new ArrayList<>();
        for (LogDirectory directory : logs.directories()) {
            Refusal offline = directory.offline();
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("directory", directory.name());
            row.put("id", directory.isPrimary() ? null : directory.id());
            row.put("online", offline == null);
            row.put("reason", offline == null ? null : offline.message());
            row.put("partitions", logs.keptIn(directory).size());
            DiskUsage usage = offline == null ? usage(directory) : null;
            row.put("path", directory.path());
            row.put("full", logs.isFull(directory));
            row.put("totalBytes", usage == null ? null : usage.totalBytes());
            row.put("freeBytes", usage == null ? null : usage.freeBytes());
            rows.add(row);
        }
        return rows;
    }

    private @Nullable DiskUsage usage(LogDirectory directory) {
        try {
            return disks.usage(directory);
        } catch (IOException unknown) {
            return null;
        }
    }

    private List<Object> engines() {
        List<String> checkable = logs.checkable();
        List<Object> rows = new ArrayList<>();
        logs.engines()
                .forEach(
                        (name, durabilities) -> {
                            Map<String, Object> row = new LinkedHashMap<>();
                            row.put("engine", name);
                            row.put("durabilities", durabilities);
                            row.put("logs", logs.keptBy(name).size());
                            row.put("checkable", checkable.contains(name));
                            rows.add(row);
                        });
        return rows;
    }

    private Object check(String engine) {
        EngineCheck found = logs.check(engine);
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("engine", engine);
        row.put("logs", found.logs());
        row.put("bytes", found.bytes());
        row.put("problems", found.problems().stream().map(this::row).toList());
        row.put("unchecked", found.unchecked());
        return row;
    }

    private Map<String, @Nullable Object> row(EngineCheck.Found found) {
        StorageProblem problem = found.problem();
        LogId log = problem.log();
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("topic", log == null ? null : topicName.apply(log.topicId()));
        row.put("partition", log == null ? null : log.partition());
        row.put("directory", found.directory());
        row.put("file", problem.file());
        row.put("fromOffset", problem.fromOffset());
        row.put("toOffset", problem.toOffset());
        row.put("problem", problem.problem());
        row.put("remedy", problem.remedy());
        return row;
    }
}
