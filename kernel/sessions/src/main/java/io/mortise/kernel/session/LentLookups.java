// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.kernel.session.LookupFrames.FindGroupProgress;
import io.mortise.kernel.session.LookupFrames.FindNewestTable;
import io.mortise.kernel.session.LookupFrames.FindRetained;
import io.mortise.kernel.session.LookupFrames.Found;
import io.mortise.kernel.session.LookupFrames.FoundProgress;
import io.mortise.kernel.session.LookupFrames.LoadRetained;
import io.mortise.kernel.session.LookupFrames.LoadTable;
import io.mortise.kernel.session.LookupFrames.LoadedRetained;
import io.mortise.kernel.session.LookupFrames.RetainedPage;
import io.mortise.kernel.session.LookupFrames.Table;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Answers a broker node's requests for retained messages, position tables and the counts of shared
 * subscriptions. Confined to its stream's event loop.
 */
record LentLookups(SessionRegistry registry, MirrorSource mirrors, LoopTurn turn) {
    /** A page includes this many bytes of the messages that are in memory. */
    private static final int INLINE_BYTES = 16 << 10;

    void serve(NodeStream stream) {
        stream.on(Op.RETAINED_PAGE, FindRetained::read, this::search);
        stream.on(Op.RETAINED_LOAD, LoadRetained::read, this::load);
        stream.on(
                Op.TABLE,
                LoadTable::read,
                (it, reply) ->
                        reply.sendWhenDone(
                                registry.tables()
                                        .load(it.tenant(), it.id())
                                        .thenApplyAsync(this::response, turn::execute)));
        stream.on(Op.NEWEST_TABLE, FindNewestTable::read, this::newestTable);
        stream.on(
                Op.GROUP_PROGRESS,
                FindGroupProgress::read,
                (it, reply) ->
                        reply.sendWhenDone(
                                registry.groupProgress(it.tenant(), it.filter())
                                        .thenApplyAsync(FoundProgress::new, turn::execute)));
    }

    private void search(FindRetained request, Reply reply) {
        RetainedIndex.Page page =
                registry.retained().matching(request.tenant(), request.filter(), request.from());
        List<Found> found = new ArrayList<>();
        int room = INLINE_BYTES;
        for (RetainedMessage it : page.messages()) {
            byte[] bytes = SysTopics.made(it) || it.sizeBytes() > room ? null : it.bytes;
            room -= bytes == null ? 0 : bytes.length;
            found.add(new Found(it, bytes));
        }
        var response = new RetainedPage(page.sequence(), found, page.next());
        if (found.isEmpty()) {
            reply.send(response);
        } else {
            mirrors.afterCommit(uncommitted(page), () -> reply.send(response));
        }
    }

    /** Returns the partitions in which messages of a page have yet to be committed. */
    private Set<PartitionKey> uncommitted(RetainedIndex.Page page) {
        Set<PartitionKey> partitions = new HashSet<>();
        for (RetainedMessage it : page.messages()) {
            Topic topic = registry.services().topics().find(it.partition().topic());
            Partition log = topic == null ? null : topic.partition(it.partition().index());
            if (log != null && it.offset() >= log.highWatermark()) {
                partitions.add(it.partition());
            }
        }
        return partitions;
    }

    private void load(LoadRetained request, Reply reply) {
        List<Optional<RetainedMessage>> wanted =
                request.entries().stream().map(this::find).toList();
        RetainedCache.Callback respond =
                loaded -> {
                    Iterator<byte @Nullable []> bytes = loaded.iterator();
                    List<byte @Nullable []> response = new ArrayList<>();
                    for (int i = 0;
                            i < wanted.size() && (wanted.get(i).isEmpty() || bytes.hasNext());
                            i++) {
                        response.add(wanted.get(i).isEmpty() ? null : bytes.next());
                    }
                    reply.send(new LoadedRetained(response));
                };
        List<RetainedMessage> found = wanted.stream().flatMap(Optional::stream).toList();
        if (found.stream().allMatch(SysTopics::made)) { // A later update must not overtake these.
            respond.loaded(found.stream().map(it -> it.bytes).toList());
        } else {
            registry.retained().load(found, turn, respond);
        }
    }

    private Optional<RetainedMessage> find(RetainedMessage entry) {
        var tenant = new TenantId(entry.key.substring(0, entry.key.indexOf('/')));
        return Optional.ofNullable(registry.retained().at(tenant, entry.address()))
                .filter(it -> SysTopics.made(it) || it.sameAs(entry));
    }

    /**
     * Loading the node's table makes it the newest after a failover, so that no sweep deletes it.
     */
    private void newestTable(FindNewestTable request, Reply reply) {
        TenantId tenant = request.tenant();
        long known = request.knownId();
        int stored = request.stored();
        PositionTables tables = registry.tables();
        reply.sendWhenDone(
                tables.load(tenant, Math.max(known, tables.newest(tenant).id()))
                        .thenApplyAsync(
                                _ -> {
                                    PositionTable newest = tables.newest(tenant);
                                    if (newest.id() != known) {
                                        return response(newest);
                                    }
                                    if (stored >= 0) {
                                        tables.outdated(tenant, newest, stored, true);
                                    }
                                    return new Table(null);
                                },
                                turn::execute));
    }

    /** A node must know all topics of a table, or its sessions would skip their first messages. */
    private Table response(PositionTable table) {
        mirrors.flush();
        return new Table(table);
    }
}
