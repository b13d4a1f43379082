// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.TaskGroup;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RefusedWriteException;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SchemaImporter;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Copies the schema registry of a link's source for one task. Confined to the task's thread.
 *
 * <p>A producer registers a schema before it sends a record that names it. The task therefore finds
 * the schema in the source once it has read the record, and copies it before it stores the record.
 * A periodic pass in the background copies everything else.
 */
final class LinkSchemas implements AutoCloseable {
    private static final long PASS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final TaskGroup group;
    private final Links links;
    private final RemoteRegistry source;

    /** The instance of the plugin that has opened {@link #copy}. */
    private @Nullable SchemaImporter importer;

    private SchemaImporter.@Nullable Copy copy;

    /** The last pass, which completes with the reason for its failure or an empty string. */
    private @Nullable CompletableFuture<String> pass;

    private long nextPassNanos;
    private List<String> warnings = List.of();

    LinkSchemas(TaskGroup group, Links links, RemoteRegistry source) {
        this.group = group;
        this.links = links;
        this.source = source;
        this.nextPassNanos = nanoTime();
    }

    private long nanoTime() {
        return group.plugin().clock().nanoTime();
    }

    @SuppressWarnings("ReferenceEquality") // A restart or upgrade creates another instance.
    private SchemaImporter.Copy copy() {
        SchemaImporter current = links.schemaImporter();
        if (copy == null || current != importer) {
            close();
            importer = current;
            copy = links.openSchemas(current, group.definition(), source);
        }
        return copy;
    }

    /**
     * Returns when the schemas that records name are durable here. Blocks.
     *
     * @throws RefusedException if that cannot be ensured now
     */
    boolean copyFor(List<SourceRecord> records) {
        if (!records.isEmpty()) {
            copy().copyFor(records);
        }
        return true;
    }

    /**
     * Refuses records for the source unless its registry has the schemas that they name. The link
     * does not register them there, because that registry would then issue the same further ids as
     * this one. Blocks.
     *
     * @throws RetriableException if that cannot be determined now
     */
    void requireInSource(List<SinkRecord> records)
            throws RefusedWriteException, RetriableException {
        String why;
        try {
            why = copy().whyUndecodable(records);
        } catch (RefusedException e) {
            throw new RetriableException(e.refusal().message(), e);
        }
        if (why != null) {
            // As a refusal of the whole topic, it never lets a return leave records out.
            throw new RefusedWriteException(why, true, new IllegalStateException(why));
        }
    }

    /** Takes the result of a finished pass, and starts the next one when it is due. */
    void follow() {
        if (pass != null && pass.isDone()) {
            String failure = pass.join();
            pass = null;
            nextPassNanos = nanoTime() + PASS_INTERVAL_NANOS;
            warnings = failure.isEmpty() ? describe(copy().problems()) : List.of(failure);
        } else if (pass == null && nanoTime() - nextPassNanos >= 0) {
            SchemaImporter.Copy current = copy();
            pass =
                    group.inBackground(() -> current.copyAll(false))
                            .handle((_, failed) -> failed == null ? "" : describe(failed));
        }
    }

    /** Ends a running pass, and forgets the result of the last one. */
    void stopFollowing() {
        if (pass != null) {
            close();
        }
        pass = null;
        warnings = List.of();
    }

    private static String describe(Throwable failed) {
        return failed.getCause() instanceof RefusedException refused
                ? refused.refusal().message()
                : "cannot copy the schema registry: " + failed;
    }

    /** Returns one sentence for all problems of a copy, or none. */
    private static List<String> describe(List<String> problems) {
        int others = problems.size() - 1;
        return problems.stream()
                .limit(1)
                .map(
                        it ->
                                others == 0
                                        ? it
                                        : it + " (further subjects with problems: " + others + ")")
                .toList();
    }

    List<String> warnings() {
        return warnings;
    }

    @Override
    public void close() {
        if (copy != null) {
            copy.close();
            copy = null;
            importer = null;
        }
    }
}
