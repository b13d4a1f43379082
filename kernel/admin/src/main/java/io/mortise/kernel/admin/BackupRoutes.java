// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.backup.BackupRun;
import io.mortise.kernel.backup.BackupSource;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** {@code /backups}: creates backup files, one at a time. */
public final class BackupRoutes {
    private final Source source;
    private final AtomicBoolean running = new AtomicBoolean();

    /** Supplies the inputs of a backup that starts now. */
    @FunctionalInterface
    public interface Source {
        BackupSource now() throws IOException;
    }

    private BackupRoutes(Source source) {
        this.source = source;
    }

    /**
     * Adds the refusal of a node that is not active, because a forwarded path is another machine's.
     */
    static void addRefusal(AdminRouter router, InactiveNode node) {
        router.route(
                "POST",
                "/backups",
                Right.CHECKED_BY_HANDLER,
                _ -> {
                    throw new RefusedException(
                            Reason.NOT_LEADER,
                            "a backup is written on the machine of the active node; run the command"
                                    + " on node "
                                    + node.activeNode());
                });
    }

    /** Adds the route. */
    public static void add(AdminRouter router, Source source) {
        router.route(
                "POST",
                "/backups",
                Right.toBroker(Operation.ALTER),
                new BackupRoutes(source)::create);
    }

    private Object create(AdminCall call) throws IOException {
        AdminCall.Body body = call.body("file", "localOnly", "skipUnavailable");
        Path file = file(body.text("file"));
        var scope = body.flag("localOnly") ? BackupRun.Scope.LOCAL : BackupRun.Scope.ALL;
        if (!running.compareAndSet(false, true)) {
            throw new RefusedException(Reason.BUSY, "another backup is in progress");
        }
        try {
            return create(file, scope, body.flag("skipUnavailable"));
        } finally {
            running.set(false);
        }
    }

    private static Path file(String text) {
        try {
            Path file = Path.of(text).normalize();
            if (file.isAbsolute() && file.getFileName() != null) {
                return file;
            }
        } catch (InvalidPathException wrong) {
            throw AdminCall.invalid("'file': " + wrong.getMessage());
        }
        throw AdminCall.invalid(
                "'file' must be an absolute path on the broker's machine, not '" + text + "'");
    }

    private Object create(Path file, BackupRun.Scope scope, boolean skipUnavailable)
            throws IOException {
        BackupSource now = source.now();
        String name = String.valueOf(file.getFileName());
        Path folder = file.resolveSibling("");
        BackupRun.Result made;
        try {
            DiskFileLayer target = DiskFileLayer.ownerOnly(folder);
            made =
                    skipUnavailable
                            ? BackupRun.createWithGaps(now, target, name, scope, null)
                            : BackupRun.create(now, target, name, scope);
        } catch (NotDirectoryException absent) {
            throw AdminCall.invalid("'file': there is no directory " + folder);
        } catch (RefusedException refused) {
            if (skipUnavailable
                    || refused.refusal().reason() != Reason.REMOTE_UNAVAILABLE
                    || JournalGroup.present(now.metadata().image()).isEmpty()) {
                throw refused;
            }
            throw new RefusedException(
                    Reason.REMOTE_UNAVAILABLE,
                    refused.refusal().message()
                            + ". If 'mortise cluster status' shows an unavailable journal group,"
                            + " --skip-unavailable omits its records");
        }
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("file", file.toString());
        row.put("clusterId", now.about().clusterId());
        row.put("logs", made.logs());
        row.put("batches", made.batches());
        row.put("bytes", made.bytes());
        row.put("leftOut", made.leftOut());
        row.put("gaps", made.gaps().ranges());
        return row;
    }
}
