// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.TransactionContext;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Records the transaction boundaries that a source requests with {@code
 * transaction.boundary=connector}: after a record, or after the next polled batch. Thread-safe.
 */
final class Boundaries implements TransactionContext {
    private final Set<SourceRecord> commits = identities();
    private final Set<SourceRecord> aborts = identities();
    private boolean commit;
    private boolean abort;

    private static Set<SourceRecord> identities() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    @Override
    public synchronized void commitTransaction() {
        commit = true;
    }

    @Override
    public synchronized void commitTransaction(SourceRecord lastRecord) {
        commits.add(lastRecord);
    }

    @Override
    public synchronized void abortTransaction() {
        abort = true;
    }

    @Override
    public synchronized void abortTransaction(SourceRecord lastRecord) {
        aborts.add(lastRecord);
    }

    /** Returns true, once, if the source requested a commit after this record. */
    synchronized boolean commitsAfter(SourceRecord record) {
        return commits.remove(record);
    }

    synchronized boolean abortsAfter(SourceRecord record) {
        return aborts.remove(record);
    }

    /** Returns true, once, if the source requested a commit after the current batch. */
    synchronized boolean commitsHere() {
        boolean asked = commit;
        commit = false;
        return asked;
    }

    synchronized boolean abortsHere() {
        boolean asked = abort;
        abort = false;
        return asked;
    }
}
