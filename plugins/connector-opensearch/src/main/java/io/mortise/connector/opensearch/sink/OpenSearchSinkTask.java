// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.sink;

import io.mortise.connector.opensearch.client.Cluster;
import io.mortise.connector.opensearch.client.Cluster.Answer;
import io.mortise.connector.opensearch.mapping.Action;
import io.mortise.connector.opensearch.mapping.ActionMapper;
import io.mortise.spi.connector.RecordTarget;
import io.mortise.spi.connector.RecordWriter;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Writes records with bulk requests. The cluster returns a result for each document: temporary
 * failures are retried, and permanent failures reject the record. A batch with an unknown failure
 * is passed to a {@link RecordWriter}, which finds out whether a record causes it.
 */
final class OpenSearchSinkTask implements SinkTask {
    private static final int MAX_BYTES = 8 << 20;
    private static final int ATTEMPTS = 6;
    private static final long FIRST_PAUSE_MILLIS = 100;

    private final TaskContext context;
    private final ActionMapper mapper;
    private final boolean tolerant;
    private final RecordWriter writer;
    private @Nullable Cluster cluster;

    /** The reason for the most recent temporary failure of a document. */
    private String busy = "";

    OpenSearchSinkTask(TaskContext context) {
        this.context = context;
        this.mapper = new ActionMapper(context.settings(), context::qualifiedTopic);
        this.writer = new RecordWriter(context.settings(), new Target());
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException, InterruptedException {
        cluster = new Cluster(context.settings());
        cluster.test();
        return Map.of();
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        if (writer.hasSuspect()) {
            writer.write(records, rejections);
            return;
        }
        try {
            writeAll(records, rejections);
        } catch (UnknownFailureException _) {
            writer.write(records, rejections);
        }
    }

    private void writeAll(List<SinkRecord> records, Rejections rejections) throws Exception {
        List<Action> all = new ArrayList<>();
        for (SinkRecord record : records) {
            Action action = mapper.map(record);
            all.add(action);
            if (action.rejectionReason() != null && !tolerant) {
                break; // later records must not be written
            }
        }
        List<Action> batch = new ArrayList<>();
        List<RejectedRecord> rejected = new ArrayList<>();
        int bytes = 0;
        for (Action action : all) {
            if (!batch.isEmpty() && bytes + action.lines().length > MAX_BYTES) {
                write(batch, rejected);
                batch.clear();
                bytes = 0;
            }
            batch.add(action);
            bytes += action.lines().length;
        }
        write(batch, rejected);
        if (!rejected.isEmpty()) {
            rejections.add(rejected);
        }
    }

    /** Writes actions in order, retries temporary failures, and collects the rejected records. */
    private void write(List<Action> actions, List<RejectedRecord> rejected) throws Exception {
        deliver(actions);
        for (Action action : actions) {
            if (action.rejectionReason() != null) {
                var one = new RejectedRecord(action.source(), action.rejectionReason());
                if (!tolerant) {
                    throw new RejectedRecordException(one);
                }
                rejected.add(one);
            }
        }
    }

    /** Sends actions until each is written, or is replaced in the list by its rejection. */
    private void deliver(List<Action> actions) throws Exception {
        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < actions.size(); i++) {
            if (actions.get(i).rejectionReason() == null) {
                left.add(i);
            }
        }
        int attempt = 0;
        while (!left.isEmpty()) {
            int before = left.size();
            left = send(actions, left);
            // Only attempts without progress count. Otherwise the last documents would never reach
            // a busy cluster.
            attempt = left.size() < before ? 0 : attempt + 1;
            if (!left.isEmpty()) {
                if (attempt == ATTEMPTS) {
                    throw new RetriableException(
                            "the cluster is not accepting documents at the moment: " + busy, null);
                }
                long pause = FIRST_PAUSE_MILLIS << attempt;
                TimeUnit.MILLISECONDS.sleep(context.plugin().random().nextLong(pause / 2, pause));
            }
        }
    }

    /** Sends the actions at the given indexes, and returns the indexes to send again. */
    private List<Integer> send(List<Action> actions, List<Integer> which)
            throws RetriableException, InterruptedException, UnknownFailureException {
        Cluster open = cluster;
        if (open == null) {
            throw new IllegalStateException("put before start");
        }
        Answer answer = open.bulk(which.stream().map(i -> actions.get(i).lines()).toList());
        if (answer.status() == Cluster.TOO_LARGE) {
            return halved(actions, which);
        }
        List<Integer> again = new ArrayList<>();
        for (int i = 0; i < which.size(); i++) {
            BulkItemResult verdict = BulkItemResult.of(answer.body().path("items").path(i));
            int place = which.get(i);
            switch (verdict.kind()) {
                case INVALID -> actions.set(place, actions.get(place).refused(verdict.why()));
                case BUSY -> {
                    busy = verdict.why();
                    again.add(place);
                }
                case UNKNOWN -> throw new UnknownFailureException(verdict.why());
                case DONE -> {}
            }
        }
        return again.isEmpty() || mapper.versioned()
                ? again
                : which.subList(which.indexOf(again.getFirst()), which.size()).stream()
                        .filter(place -> actions.get(place).rejectionReason() == null)
                        .toList();
    }

    private List<Integer> halved(List<Action> actions, List<Integer> which)
            throws RetriableException, InterruptedException, UnknownFailureException {
        int middle = which.size() / 2;
        if (middle == 0) {
            Action action = actions.get(which.getFirst());
            actions.set(
                    which.getFirst(),
                    action.refused(
                            "the cluster does not accept a request of "
                                    + action.lines().length
                                    + " bytes (http.max_content_length)"));
            return List.of();
        }
        List<Integer> again = new ArrayList<>(send(actions, which.subList(0, middle)));
        List<Integer> second = which.subList(middle, which.size());
        again.addAll(again.isEmpty() || mapper.versioned() ? send(actions, second) : second);
        return again;
    }

    @Override
    public @Nullable Object rowKey(SinkRecord record) {
        return mapper.documentOf(record);
    }

    @Override
    public void stop() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }

    @Override
    public void close() {
        stop();
    }

    /** The cluster as a system that accepts or refuses a whole request. */
    private final class Target implements RecordTarget {
        @Override
        public byte[] encode(SinkRecord record) throws RejectedRecordException {
            Action action = mapper.map(record);
            if (action.rejectionReason() != null) {
                throw new RejectedRecordException(
                        new RejectedRecord(record, action.rejectionReason()));
            }
            return action.lines();
        }

        @Override
        public boolean isFull(long bytes) {
            return bytes >= MAX_BYTES;
        }

        @Override
        public @Nullable Refusal send(List<Part> parts) throws Exception {
            List<Action> actions = new ArrayList<>();
            parts.forEach(it -> actions.add(new Action(it.record(), it.bytes(), null)));
            try {
                deliver(actions);
            } catch (UnknownFailureException e) {
                return new Refusal(String.valueOf(e.getMessage()), false);
            }
            for (Action action : actions) {
                if (action.rejectionReason() != null) {
                    return new Refusal(action.rejectionReason(), true);
                }
            }
            return null;
        }

        @Override
        public boolean allowsProbes() {
            return true; // A document that is written again has the same id and content.
        }
    }

    /** Thrown at a result of the kind {@link BulkItemResult.Kind#UNKNOWN}. */
    private static final class UnknownFailureException extends Exception {
        private static final long serialVersionUID = 1L;

        UnknownFailureException(String answer) {
            super(answer);
        }
    }
}
