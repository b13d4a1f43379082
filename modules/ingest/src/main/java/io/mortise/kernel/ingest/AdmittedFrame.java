// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.partition.StubPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.AppendStream.Result;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Appends the entries of one frame, and responds when all have reached their level. Confined to the
 * stream's event loop.
 */
final class AdmittedFrame {
    private static final Logger LOG = LoggerFactory.getLogger(AdmittedFrame.class);
    private static final Refusal DELETED =
            new Refusal(Reason.UNKNOWN_TOPIC, "the topic has been deleted");

    private final Executor loop;
    private final Registration admission;
    private final Consumer<List<Result>> respond;
    private final Result[] results;
    private int slots;

    // Both count the frame itself until all its slots exist.
    private int unsequenced = 1;
    private int unanswered = 1;

    AdmittedFrame(
            int entries, Executor loop, Registration admission, Consumer<List<Result>> respond) {
        this.results = new Result[entries];
        this.loop = loop;
        this.admission = admission;
        this.respond = respond;
    }

    /** Returns the slots of the next group's entries, except for those of deleted topics. */
    List<Slot> add(Group group, Topics topics) {
        List<Slot> added = new ArrayList<>(group.entries().size());
        for (Entry entry : group.entries()) {
            Topic topic = topics.find(entry.partition().topic());
            if (topic == null
                    || topic.internal()
                    || entry.partition().index() < 0
                    || entry.partition().index() >= topic.partitionCount()) {
                results[slots++] = Result.refused(DELETED, 0);
            } else {
                added.add(new Slot(slots++, entry, topic));
            }
        }
        unsequenced += added.size();
        unanswered += added.size();
        return added;
    }

    /** Called after the last group. */
    void seal() {
        sequenced();
        answered();
    }

    private void sequenced() {
        if (--unsequenced == 0) {
            admission.close();
        }
    }

    private void answered() {
        if (--unanswered == 0) {
            respond.accept(Arrays.asList(results));
        }
    }

    /** One entry, which must be appended or refused. */
    final class Slot implements Partition.AppendCallback {
        final Entry entry;
        final Topic topic;
        final Placement placement = new Placement();
        private final int index;

        private Slot(int index, Entry entry, Topic topic) {
            this.index = index;
            this.entry = entry;
            this.topic = topic;
        }

        AppendStream.Batch batch() {
            return new AppendStream.Batch(topic, entry.partition().index(), entry.batch());
        }

        /**
         * Returns true if {@link #placement} has the outcome. Otherwise the log is full, and {@code
         * retry} runs later.
         */
        boolean append(Partition.Origin origin, AckLevel level, Runnable retry) {
            Partition log = topic.partition(entry.partition().index());
            try {
                if (log == null) {
                    placement.refused(
                            new Refusal(
                                    Reason.NOT_READY,
                                    "the partition is not open on the active node"));
                } else if (entry.isStub()) {
                    ((StubPartition) log)
                            .appendStub(entry.batch(), origin, level, loop, this, placement);
                } else {
                    log.append(entry.batch(), -1, origin, level, loop, this, placement);
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("Cannot append a broker node's batch to {}", log, e);
                placement.refused(
                        new Refusal(
                                Reason.INTERNAL_ERROR,
                                "the append has failed. See the broker's log"));
            }
            Refusal refusal = placement.refusal();
            if (refusal == null) {
                sequenced();
            } else if (refusal.reason() == Reason.BUSY) {
                topic.onCapacity(entry.partition().index(), loop, retry);
                return false;
            } else {
                refuse(Result.refused(refusal, 0));
            }
            return true;
        }

        void refuse(Result result) {
            results[index] = result;
            sequenced();
            answered();
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            results[index] =
                    refusal == null
                            ? new Result(
                                    placement.baseOffset(),
                                    placement.logAppendTimeMillis(),
                                    null,
                                    0)
                            : Result.refused(refusal, 0);
            answered();
        }
    }
}
