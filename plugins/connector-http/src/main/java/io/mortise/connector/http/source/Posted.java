// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.source;

import io.mortise.spi.connector.SourceRecord;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** One request, whose records come to the topic in one or several commits. Any thread. */
final class Posted {
    /** The records that are not committed, plus one until the last record is added. */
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

    /** Completes with whether all records are durable. */
    CompletableFuture<Boolean> answer() {
        return answer;
    }

    /** A record of the request. */
    record Part(Posted request, SourceRecord record) {
        void committed() {
            request.countDown();
        }

        void lost() {
            request.answer.complete(false);
        }
    }
}
