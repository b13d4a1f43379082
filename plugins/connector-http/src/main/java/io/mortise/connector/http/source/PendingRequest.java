// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.source;

import io.mortise.spi.connector.SourceRecord;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Tracks the records of one request, which may span several commits. Thread-safe. */
final class PendingRequest {
    /** The number of uncommitted records, plus one until the last record is added. */
    private final AtomicInteger missing = new AtomicInteger(1);

    private final CompletableFuture<Boolean> answer = new CompletableFuture<>();

    /** Adds a record to the request. */
    Part add(SourceRecord record) {
        missing.incrementAndGet();
        return new Part(this, record);
    }

    /** Called once, after the last record is added. */
    void end() {
        countDown();
    }

    private void countDown() {
        if (missing.decrementAndGet() == 0) {
            answer.complete(true);
        }
    }

    /** Returns a future that completes with true if all records are durable, or else false. */
    CompletableFuture<Boolean> answer() {
        return answer;
    }

    /** A record of the request. */
    record Part(PendingRequest request, SourceRecord record) {
        void committed() {
            request.countDown();
        }

        void lost() {
            request.answer.complete(false);
        }
    }
}
