// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.bench.Options;

import java.nio.file.Path;

/**
 * Benchmarks the queues of an in-process broker with the segment engine and durability DISK. The
 * parts are:
 *
 * <ul>
 *   <li>{@code work}: 100 competing consumers drain a backlog of 1 KB messages, and acknowledge
 *       each message individually
 *   <li>{@code backlog}: the rates of publishing and consuming, with and without a large backlog
 *   <li>{@code many}: declaring many queues, the cost of an idle queue, and the following restart
 *   <li>{@code deadlines}: how late messages are redelivered after their acknowledgement deadline
 *   <li>{@code delays}: the memory of many delayed messages, the following restart, and the time to
 *       deliver messages that are due at the same moment
 *   <li>{@code straggler}: the disk space that one unacknowledged message retains
 * </ul>
 */
public final class QueueBench {
    private QueueBench() {}

    /**
     * {@code --dir=... --part=... [--messages=N] [--queues=N] [--in-flight=N] [--gigabytes=N]};
     * prints a table.
     */
    public static void main(String[] arguments) throws Exception {
        Options options = new Options(arguments);
        try (QueueBed bed = new QueueBed(Path.of(options.text("dir")))) {
            switch (options.text("part")) {
                case "work" -> new Throughput(bed).work(options.number("messages", 1_000_000));
                case "backlog" ->
                        new Throughput(bed).backlog(options.number("messages", 10_000_000));
                case "many" -> new ManyQueues(bed).run(options.number("queues", 100_000));
                case "deadlines" -> new Deadlines(bed).run(options.number("in-flight", 100_000));
                case "delays" ->
                        new Delays(bed)
                                .run(
                                        options.number("messages", 10_000_000),
                                        options.number("queues", 1));
                case "straggler" -> new Straggler(bed).run(options.number("gigabytes", 2));
                default ->
                        throw new IllegalArgumentException("unknown part " + options.text("part"));
            }
        }
    }
}
