// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.journal.JournalFrames.ReadPack;
import io.mortise.kernel.link.Request;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.GroupPacks;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Asks the nodes of a group for packs, one after the other. A pack is lost only if the leader lacks
 * it, or if an operator has given up the group and none of its running nodes has it. Thread-safe.
 */
final class GroupReads implements GroupPacks {
    /** After this time, the next node is asked too. */
    private static final int NODE_SECONDS = 5;

    private static final int TIMEOUT_SECONDS = 30;

    private final KnownGroups groups;
    private final GroupConnections connections;

    /** Confined to the event loop. */
    private int turn;

    GroupReads(KnownGroups groups, GroupConnections connections) {
        this.groups = groups;
        this.connections = connections;
    }

    @Override
    public byte[] read(PackId pack, int position, int length) throws IOException {
        ByteBuf found =
                ask(pack.place(), new ReadPack(pack.epoch(), pack.token(), position, length));
        if (found == null) {
            throw new NoSuchFileException(pack.toString());
        }
        return ByteBufUtil.getBytes(found, 0, found.readableBytes(), false);
    }

    /** Returns the first response, or null if the pack is lost. */
    private @Nullable ByteBuf ask(int group, Request request) throws IOException {
        JournalGroup known = groups.find(group);
        if (known != null && known.stage() == JournalGroup.Stage.REMOVED) {
            return null;
        }
        var query =
                new Query(request, known != null && known.stage() == JournalGroup.Stage.ABANDONED);
        try {
            connections.loop().execute(() -> query.start(inOrder(group)));
            return query.result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).orElse(null);
        } catch (ExecutionException e) {
            throw unavailable(group, String.valueOf(requireNonNull(e.getCause()).getMessage()));
        } catch (TimeoutException | RejectedExecutionException _) {
            throw unavailable(group, "it does not answer");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private static IOException unavailable(int group, String why) {
        return new IOException("journal group " + group + " cannot be read (" + why + ")");
    }

    /**
     * A follower comes first, because the leader already sends each pack twice. The leader is next,
     * because the followers learn of a commit later.
     */
    private List<NodeConnection> inOrder(int group) {
        List<NodeConnection> nodes =
                new ArrayList<>(
                        connections.all().stream().filter(it -> it.group() == group).toList());
        nodes.sort(Comparator.comparingLong(NodeConnection::term));
        if (nodes.size() > 1 && nodes.getLast().term() > 0) {
            NodeConnection leader = nodes.removeLast();
            Collections.rotate(nodes, turn++);
            nodes.add(1, leader);
        }
        nodes.sort(Comparator.comparing(NodeConnection::isSlow));
        return nodes;
    }

    /** One request. Confined to the event loop. */
    private final class Query {
        final CompletableFuture<Optional<ByteBuf>> result = new CompletableFuture<>();
        private final Request request;
        private final ArrayDeque<NodeConnection> remaining = new ArrayDeque<>();
        private final StringJoiner failures =
                new StringJoiner("; ").setEmptyValue("it is unknown here");
        private boolean countsAsLost;
        private int unanswered;

        Query(Request request, boolean abandoned) {
            this.request = request;
            this.countsAsLost = abandoned;
        }

        void start(List<NodeConnection> nodes) {
            remaining.addAll(nodes);
            askNext();
        }

        private void askNext() {
            NodeConnection node = result.isDone() ? null : remaining.poll();
            if (node != null) {
                unanswered++;
                Future<?> slow =
                        connections.loop().schedule(this::askNext, NODE_SECONDS, TimeUnit.SECONDS);
                node.call(
                        request,
                        (body, refusal) -> {
                            slow.cancel(false);
                            unanswered--;
                            answered(node, body, refusal);
                        });
            } else if (unanswered == 0 && countsAsLost) {
                result.complete(Optional.empty());
            } else if (unanswered == 0) {
                result.completeExceptionally(new IOException(failures.toString()));
            }
        }

        private void answered(NodeConnection node, ByteBuf body, @Nullable Refusal refusal) {
            if (refusal == null) {
                result.complete(Optional.of(body));
            } else if (refusal.reason() == Reason.UNKNOWN_RESOURCE) {
                result.complete(Optional.empty());
            } else {
                countsAsLost &=
                        refusal.equals(NodeConnection.UNREACHABLE)
                                || refusal.reason() == Reason.OFFSET_OUT_OF_RANGE
                                || refusal.reason() == Reason.CORRUPT;
                failures.add("node " + node.target.node().id() + ": " + refusal.message());
                askNext();
            }
        }
    }
}
