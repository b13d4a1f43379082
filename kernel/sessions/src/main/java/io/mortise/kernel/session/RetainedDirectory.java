// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists, reads and deletes retained messages for the administration API. The methods may block. */
public final class RetainedDirectory {
    private final RetainedStore store;
    private final DeliveryServices services;
    private final LoopTurn turn;

    /**
     * Creates the directory.
     *
     * @param background an executor that runs its tasks serially
     */
    RetainedDirectory(RetainedStore store, DeliveryServices services, Executor background) {
        this.store = store;
        this.services = services;
        this.turn = new LoopTurn(background, services.buffers());
    }

    /**
     * A retained message.
     *
     * @param message the message; its payload is on the heap and need not be released
     * @param timestampMillis the publish time in epoch milliseconds
     */
    public record Retained(Message message, long timestampMillis) {}

    /**
     * Identifies a retained message.
     *
     * @param partition identifies the partition to which the message was published
     */
    public record Place(String address, String partition, long offset) {
        private Place(RetainedMessage message) {
            this(
                    message.address(),
                    message.partition().topic().uuid() + "-" + message.partition().index(),
                    message.offset());
        }
    }

    /**
     * Returns addresses that have a retained message, ordered by their levels.
     *
     * @param after the last address of the previous page; null for the first page
     * @param visible selects the addresses to list
     */
    public List<String> addresses(
            TenantId tenant,
            AddressFilter filter,
            @Nullable String after,
            Predicate<String> visible,
            int max) {
        List<String> addresses = new ArrayList<>();
        String from = after == null ? null : RetainedIndex.after(tenant, after);
        do {
            RetainedIndex.Page page = store.administered(tenant, filter, from);
            page.messages().stream()
                    .map(RetainedMessage::address)
                    .filter(visible)
                    .limit(max - addresses.size())
                    .forEach(addresses::add);
            from = page.next();
        } while (from != null && addresses.size() < max);
        return addresses;
    }

    /**
     * Returns the retained message of an address, even if it has just expired, or null if there is
     * none.
     *
     * @throws RefusedException if the message cannot be read now
     */
    public @Nullable Retained find(TenantId tenant, String address) {
        RetainedMessage retained = store.at(tenant, address);
        if (retained == null || retained.cleared()) {
            return null;
        }
        var loaded = new CompletableFuture<List<byte @Nullable []>>();
        store.load(
                List.of(retained),
                new LoopTurn(Runnable::run, services.buffers()),
                loaded::complete);
        if (loaded.join().isEmpty()) {
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    "the retained message of '" + address + "' cannot be read now; try again");
        }
        byte[] bytes = loaded.join().getFirst();
        return bytes == null
                ? null
                : new Retained(
                        SingleMessage.decode(Unpooled.wrappedBuffer(bytes), retained.atMillis()),
                        retained.atMillis());
    }

    /** Visits the retained messages that match a filter. */
    public void each(TenantId tenant, AddressFilter filter, Consumer<Place> visitor) {
        pages(tenant, filter).flatMap(List::stream).map(Place::new).forEach(visitor);
    }

    private Stream<List<RetainedMessage>> pages(TenantId tenant, AddressFilter filter) {
        return Stream.iterate(
                        Optional.of(store.administered(tenant, filter, null)),
                        Optional::isPresent,
                        page ->
                                page.map(RetainedIndex.Page::next)
                                        .map(it -> store.administered(tenant, filter, it)))
                .map(it -> it.orElseThrow().messages());
    }

    /**
     * Deletes the retained messages that match a filter, and returns their number once the
     * deletions are durable. Subscribers are not notified, and the topics keep their records.
     *
     * @param selected selects the messages to delete. A message that replaces one of them stays
     * @throws RefusedException if a deletion cannot be stored; earlier deletions remain in effect
     */
    public long delete(TenantId tenant, AddressFilter filter, Predicate<Place> selected) {
        long deleted = 0;
        for (var pages = pages(tenant, filter).iterator(); pages.hasNext(); ) {
            List<RetainedMessage> messages =
                    pages.next().stream().filter(it -> selected.test(new Place(it))).toList();
            delete(messages);
            deleted += messages.size();
        }
        return deleted;
    }

    /**
     * Deletes the retained messages and the states of bridges of a tenant that is being deleted.
     *
     * @throws RefusedException if a deletion cannot be stored
     */
    public void deleteAll(TenantId tenant) {
        delete(tenant, new AddressFilter("#"), _ -> true);
        store.removeBridgeStates(tenant);
    }

    private void delete(List<RetainedMessage> messages) {
        var outcome = new CompletableFuture<@Nullable Refusal>();
        turn.loop()
                .execute(
                        () -> {
                            var all =
                                    new Confirmations(
                                            turn.loop(), messages.size(), outcome::complete);
                            messages.forEach(
                                    message -> store.delete(turn, message, all::completed));
                        });
        Refusal refusal = outcome.join();
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
    }
}
