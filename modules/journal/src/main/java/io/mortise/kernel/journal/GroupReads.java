// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.journal.JournalFrames.ReadPack;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.GroupPacks;
import io.mortise.kernel.stream.Request;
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
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks the nodes of a group for packs, one after the other, until one has an intact copy.
 * Thread-safe.
 *
 * <p>A range is lost only after all nodes have been asked, and then in three cases: the leader
 * lacks the pack; a copy is damaged, and every other node has answered that it has no intact one;
 * or an operator has given up the group, and every node has answered so that is reachable or
 * {@linkplain JournalGroup#spared spared}.
 */
final class GroupReads implements GroupPacks {
    /** After this time, the next node is asked too. */
    private static final int NODE_SECONDS = 5;

    private static final int TIMEOUT_SECONDS = 30;

    private record Copy(NodeConnection.Target node, ByteBuf bytes) {}

    private final KnownGroups groups;
    private final GroupConnections connections;

    /** Null unless this reader treats every group as abandoned. */
    private final @Nullable Consumer<String> unreachable;

    /** Confined to the event loop. */
    private int turn;

    GroupReads(KnownGroups groups, GroupConnections connections) {
        this(groups, connections, null);
    }

    private GroupReads(
            KnownGroups groups,
            GroupConnections connections,
            @Nullable Consumer<String> unreachable) {
        this.groups = groups;
        this.connections = connections;
        this.unreachable = unreachable;
    }

    @Override
    public GroupPacks withoutUnreachableNodes(Consumer<String> receiver) {
        return new GroupReads(groups, connections, receiver);
    }

    @Override
    public byte[] read(PackId pack, int position, int length, Predicate<byte[]> intact)
            throws IOException {
        var request = new ReadPack(pack.epoch(), pack.token(), position, length);
        List<NodeConnection.Target> damaged = new ArrayList<>();
        for (Copy copy; (copy = ask(pack.place(), request, List.copyOf(damaged))) != null; ) {
            byte[] bytes = ByteBufUtil.getBytes(copy.bytes, 0, copy.bytes.readableBytes(), false);
            if (intact.test(bytes)) {
                return bytes;
            }
            damaged.add(copy.node);
        }
        throw new NoSuchFileException(pack.toString());
    }

    /** Returns the first copy of a node that is not known to be damaged, or null if it is lost. */
    private @Nullable Copy ask(int group, Request request, List<NodeConnection.Target> damaged)
            throws IOException {
        JournalGroup known = groups.find(group);
        if (known != null && known.stage() == JournalGroup.Stage.REMOVED) {
            return null;
        }
        var query =
                new Query(
                        request,
                        known != null
                                && (unreachable != null
                                        || known.stage() == JournalGroup.Stage.ABANDONED),
                        known == null || unreachable != null ? List.of() : known.spared());
        try {
            connections.loop().execute(() -> query.start(inOrder(group), damaged));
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

    /** Returns the name by which a preview lists an unreachable node. */
    static String nameOf(int node, int group) {
        return "node " + node + " of journal group " + group;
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
        final CompletableFuture<Optional<Copy>> result = new CompletableFuture<>();
        private final Request request;
        private final boolean abandoned;
        private final List<Integer> spared;
        private final ArrayDeque<NodeConnection> remaining = new ArrayDeque<>();
        private final StringJoiner failures =
                new StringJoiner("; ").setEmptyValue("it is unknown here");
        private boolean leaderLacksPack;
        private boolean hasDamagedCopy;

        /** True if a node that has sent no copy may have an intact one. */
        private boolean inDoubt;

        private int unanswered;

        Query(Request request, boolean abandoned, List<Integer> spared) {
            this.request = request;
            this.abandoned = abandoned;
            this.spared = spared;
        }

        void start(List<NodeConnection> nodes, List<NodeConnection.Target> damaged) {
            for (NodeConnection node : nodes) {
                if (damaged.contains(node.target)) {
                    refused(node, new Refusal(Reason.CORRUPT, "its copy fails the checksum"));
                } else {
                    remaining.add(node);
                }
            }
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
            } else if (unanswered == 0 && isLost()) {
                result.complete(Optional.empty());
            } else if (unanswered == 0) {
                result.completeExceptionally(new IOException(failures.toString()));
            }
        }

        private boolean isLost() {
            return leaderLacksPack || (!inDoubt && (abandoned || hasDamagedCopy));
        }

        private void answered(NodeConnection node, ByteBuf body, @Nullable Refusal refusal) {
            if (refusal == null) {
                result.complete(Optional.of(new Copy(node.target, body)));
            } else {
                refused(node, refusal);
                askNext();
            }
        }

        private void refused(NodeConnection node, Refusal refusal) {
            String name = "node " + node.target.node().id();
            failures.add(name + ": " + refusal.message());
            if (refusal.reason() == Reason.UNKNOWN_RESOURCE) {
                leaderLacksPack = true;
            } else if (refusal.reason() == Reason.CORRUPT) {
                hasDamagedCopy = true;
            } else if (!abandoned
                    || spared.contains(node.target.node().id())
                    || !refusal.equals(NodeConnection.UNREACHABLE)) {
                inDoubt |= refusal.reason() != Reason.OFFSET_OUT_OF_RANGE;
            } else if (unreachable != null) {
                unreachable.accept(nameOf(node.target.node().id(), node.group()));
            }
        }
    }
}
