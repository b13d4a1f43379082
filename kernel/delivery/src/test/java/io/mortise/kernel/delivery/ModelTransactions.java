// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Transactional producers for model tests: a few at a time write to one partition, and commit or
 * abort as chance says. Like a coordinator, it commits only what it knows to be durable, and writes
 * a marker again until that is.
 */
public final class ModelTransactions {
    private static final int AT_A_TIME = 3;

    /** Hears what becomes of records. */
    public interface Outcome {
        /** They may be delivered from now on. */
        void committing(List<String> values);

        /** They have to be delivered. */
        void committed(List<String> values);
    }

    private static final class Open {
        final long producerId;
        final List<String> values = new ArrayList<>();
        int notDurable;
        @Nullable Boolean commit;

        Open(long producerId) {
            this.producerId = producerId;
        }
    }

    private final Random random;
    private final Supplier<@Nullable Partition> log;
    private final Outcome outcome;
    private final List<Open> open = new ArrayList<>();
    private long producers;

    /**
     * @param log null while nobody leads it
     */
    public ModelTransactions(Random random, Supplier<@Nullable Partition> log, Outcome outcome) {
        this.random = random;
        this.log = log;
        this.outcome = outcome;
    }

    /** Adds a batch to some transaction. */
    public void write(String key, List<String> values, int qos, long nowMillis) {
        if (open.size() < AT_A_TIME) {
            open.add(new Open(++producers));
        }
        Open one = open.get(random.nextInt(open.size()));
        Partition partition = log.get();
        if (partition == null || one.commit != null) {
            return;
        }
        one.values.addAll(values);
        one.notDurable++;
        TransactionWriter.write(
                partition,
                one.producerId,
                key,
                values,
                qos,
                nowMillis,
                refusal -> one.notDurable -= refusal == null ? 1 : 0);
    }

    /** Ends some transaction. */
    public void endOne() {
        if (!open.isEmpty()) {
            end(open.get(random.nextInt(open.size())));
        }
    }

    /** Ends those that are decided; the others stay open for ever. */
    public void complete() {
        List.copyOf(open).stream().filter(it -> it.commit != null).forEach(this::end);
    }

    private void end(Open one) {
        if (one.commit == null) {
            one.commit = one.notDurable == 0 && random.nextInt(4) > 0;
            if (one.commit) {
                outcome.committing(one.values);
            }
        }
        boolean commit = one.commit;
        Partition partition = log.get();
        if (partition != null) {
            TransactionWriter.end(
                    partition,
                    one.producerId,
                    commit,
                    refusal -> {
                        if (refusal == null && open.remove(one) && commit) {
                            outcome.committed(one.values);
                        }
                    });
        }
    }
}
