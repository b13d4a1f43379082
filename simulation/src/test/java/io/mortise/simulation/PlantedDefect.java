// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.group.LocalLogStatus;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.group.Voters;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.spi.tiered.RemoteLog;
import io.mortise.spi.tiered.Tier;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A defect that the cluster simulation must find. Each wraps a dependency of the real code. */
enum PlantedDefect {
    NONE,

    /** The leader applies its entries when it proposes them, and so writes them uncommitted. */
    WRITE_BEFORE_COMMIT {
        @Override
        GroupLog wrap(GroupLog log) {
            return new ApplyingAtProposal(log);
        }
    },

    /**
     * The engine ignores the writer's force, so a checkpoint covers records that are not forced.
     */
    EARLY_CHECKPOINT {
        @Override
        StorageEngineProvider wrap(StorageEngineProvider provider) {
            return intercept(
                    StorageEngineProvider.class,
                    provider,
                    "open",
                    engine -> withoutForce((StorageEngine) engine));
        }
    },

    /** A deposed leader's entry that commits in a later term counts as the next of that term. */
    ENTRY_OF_OLD_TERM {
        @Override
        GroupLog wrap(GroupLog log) {
            return new AcceptingOldTerms(log);
        }
    },

    /** A copy continues its log across records that compaction has removed at the source. */
    MISSED_TOMBSTONE {
        @Override
        byte[] changeCopyResponse(byte[] response) {
            // A successful response begins with 0 and the log's version. This one is always
            // trusted.
            return response[0] == 0 ? ByteBuffer.wrap(response).putLong(1, 0).array() : response;
        }
    },

    /** The engine deletes local records that no committed root has. */
    EARLY_LOCAL_DELETION {
        @Override
        StorageEngineProvider wrap(StorageEngineProvider provider) {
            return intercept(
                    StorageEngineProvider.class,
                    provider,
                    "open",
                    engine ->
                            intercept(
                                    StorageEngine.class,
                                    (StorageEngine) engine,
                                    "openLog",
                                    log -> deletingAll((LogStorage) log)));
        }
    },

    /** A start is taken for a failover, so a copy of a broker sweeps at once. */
    START_WITHOUT_GRACE,

    /** Objects are named with the previous epoch, so a sweep takes those of the current one. */
    SWEEP_OF_CURRENT_EPOCH {
        @Override
        Tier wrap(Tier tier) {
            return intercept(Tier.class, tier, "log", log -> withPreviousEpoch((RemoteLog) log));
        }
    };

    private static LogStorage deletingAll(LogStorage log) {
        return proxy(
                LogStorage.class,
                log,
                (_, method, arguments) ->
                        method.getName().equals("advanceStart")
                                ? method.invoke(log, log.endOffset())
                                : method.invoke(log, arguments));
    }

    private static RemoteLog withPreviousEpoch(RemoteLog log) {
        return proxy(
                RemoteLog.class,
                log,
                (_, method, arguments) -> {
                    if (method.getName().equals("replace")) {
                        arguments[3] = (long) arguments[3] - 1;
                    }
                    return method.invoke(log, arguments);
                });
    }

    byte[] changeCopyResponse(byte[] response) {
        return response;
    }

    GroupLog wrap(GroupLog log) {
        return log;
    }

    Tier wrap(Tier tier) {
        return tier;
    }

    StorageEngineProvider wrap(StorageEngineProvider provider) {
        return provider;
    }

    private static StorageEngine withoutForce(StorageEngine engine) {
        return proxy(
                StorageEngine.class,
                engine,
                (_, method, arguments) ->
                        method.getName().equals("force") ? null : method.invoke(engine, arguments));
    }

    /** Returns a proxy that transforms the result of one method. */
    private static <T> T intercept(
            Class<T> type, T target, String name, Function<Object, Object> transform) {
        return proxy(
                type,
                target,
                (_, method, arguments) -> {
                    Object result = method.invoke(target, arguments);
                    return method.getName().equals(name) ? transform.apply(result) : result;
                });
    }

    /** Returns a proxy with all interfaces of the target, since they declare optional abilities. */
    private static <T> T proxy(Class<T> type, T target, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        target.getClass().getInterfaces(),
                        (proxy, method, arguments) -> {
                            try {
                                return handler.invoke(proxy, method, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
    }

    /** Forwards all calls to a log, and all its events to the listener. */
    private static class ForwardingLog implements GroupLog, GroupLog.Listener {
        private final GroupLog log;
        private @Nullable Listener listener;

        ForwardingLog(GroupLog log) {
            this.log = log;
        }

        @Override
        public void skipTo(Position copied) throws IOException {
            log.skipTo(copied);
        }

        @Override
        public void start(Position applied, Set<MemberId> voters, Listener target)
                throws IOException {
            listener = target;
            log.start(applied, voters, this);
        }

        @Override
        public void propose(byte[] entry) {
            log.propose(entry);
        }

        @Override
        public void purge(Position checkpoint) throws IOException {
            log.purge(checkpoint);
        }

        @Override
        public Voters voters() {
            return log.voters();
        }

        @Override
        public CompletionStage<Void> changeVoters(Set<MemberId> expected, Set<MemberId> next) {
            return log.changeVoters(expected, next);
        }

        @Override
        public void votersCommitted(Set<MemberId> voters) {
            Objects.requireNonNull(listener).votersCommitted(voters);
        }

        @Override
        public void transferLeadership(Set<Integer> preferred) {
            log.transferLeadership(preferred);
        }

        @Override
        public LocalLogStatus localStatus() {
            return log.localStatus();
        }

        @Override
        public Position lastPosition() throws IOException {
            return log.lastPosition();
        }

        @Override
        public void read(long from, long to, BiConsumer<Position, ByteBuffer> reader)
                throws IOException {
            log.read(from, to, reader);
        }

        @Override
        public boolean hasLease() {
            return log.hasLease();
        }

        @Override
        public GroupStatus status() {
            return log.status();
        }

        @Override
        public void close() throws IOException {
            log.close();
        }

        @Override
        public boolean apply(Position position, ByteBuffer entry) {
            return Objects.requireNonNull(listener).apply(position, entry);
        }

        @Override
        public void elected(long term) {
            Objects.requireNonNull(listener).elected(term);
        }

        @Override
        public void ended(String why) {
            Objects.requireNonNull(listener).ended(why);
        }

        @Override
        public void behind(String why) {
            Objects.requireNonNull(listener).behind(why);
        }
    }

    private static final class ApplyingAtProposal extends ForwardingLog {
        private long term = -1;
        private long lastIndex = -1;

        ApplyingAtProposal(GroupLog log) {
            super(log);
        }

        @Override
        public void start(Position applied, Set<MemberId> voters, Listener target)
                throws IOException {
            lastIndex = applied.index();
            super.start(applied, voters, target);
        }

        @Override
        public void elected(long wonTerm) {
            term = wonTerm;
            super.elected(wonTerm);
        }

        @Override
        public void propose(byte[] entry) {
            super.propose(entry);
            if (!super.apply(new Position(term, lastIndex), ByteBuffer.wrap(entry))) {
                ended("a log is not ready");
            }
        }

        @Override
        public boolean apply(Position position, ByteBuffer entry) {
            if (position.term() != term && !super.apply(position, entry)) {
                return false;
            }
            lastIndex = position.index();
            return true;
        }
    }

    private static final class AcceptingOldTerms extends ForwardingLog {
        // The positions of two fields in an entry's header.
        private static final int TERM = 1;
        private static final int SEQUENCE = TERM + Long.BYTES;

        private long term = -1;
        private long nextSequence;

        AcceptingOldTerms(GroupLog log) {
            super(log);
        }

        @Override
        public boolean apply(Position position, ByteBuffer entry) {
            ByteBuffer copy = ByteBuffer.allocate(entry.remaining()).put(entry.duplicate()).flip();
            if (copy.getLong(TERM) < position.term()) {
                copy.putLong(TERM, position.term());
                copy.putLong(SEQUENCE, position.term() == term ? nextSequence : 0);
            }
            if (!super.apply(position, copy)) {
                return false;
            }
            term = position.term();
            nextSequence = copy.getLong(SEQUENCE) + 1;
            return true;
        }
    }
}
