// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A connection to the active node on which a plugin forwards some of one client's requests.
 * Confined to the client's event loop.
 */
final class ForwardedConnection implements RelayTarget.Callback {
    private static final long RETRY_MILLIS = 100;
    private static final int MAX_RETRIES = 100;

    private final Channel client;
    private final Transport transport;
    private final SlotClaim slot;
    private final Supplier<@Nullable RelayTarget> active;
    private final Consumer<Channel> connected;
    private byte[] header = {};
    private @Nullable RelayTarget node;
    private @Nullable Channel upstream;
    private int retries;

    ForwardedConnection(
            Channel client,
            Transport transport,
            AttemptSlots slots,
            Supplier<@Nullable RelayTarget> active,
            Consumer<Channel> connected) {
        this.client = client;
        this.transport = transport;
        this.slot = new SlotClaim(slots, client.eventLoop(), this::connect);
        this.active = active;
        this.connected = connected;
    }

    void open(RelayHeader about) {
        try {
            header = about.encode();
            client.closeFuture().addListener(_ -> abandon());
            slot.request();
        } catch (IOException | CertificateException invalid) {
            refuse("its identity cannot be passed on: " + invalid.getMessage());
        }
    }

    /** The event loop may end with the client, and an attempt would then never complete. */
    private void abandon() {
        slot.cancel();
        slot.release();
    }

    private void connect() {
        node = active.get();
        if (node == null || !client.isActive()) {
            failed("no node is active", true);
            return;
        }
        try {
            upstream = transport.clientChannel();
        } catch (RuntimeException noSocket) {
            failed(String.valueOf(noSocket.getMessage()), true);
            return;
        }
        ReadBuffers.of(upstream).established();
        node.connect(upstream, client.eventLoop(), header, this);
    }

    @Override
    public void connected() {
        slot.release();
        Channel toNode = requireNonNull(upstream);
        connected.accept(toNode);
        closeAfter(toNode, client);
        closeAfter(client, toNode);
    }

    /** The bytes that were written are sent first. */
    private static void closeAfter(Channel first, Channel second) {
        first.closeFuture()
                .addListener(
                        _ ->
                                second.writeAndFlush(Unpooled.EMPTY_BUFFER)
                                        .addListener(ChannelFutureListener.CLOSE));
    }

    @Override
    public void failed(String why, boolean retriable) {
        slot.release();
        upstream = null;
        if (!client.isActive()) {
            return;
        }
        if (retriable && ++retries <= MAX_RETRIES) {
            var _ = client.eventLoop().schedule(slot::request, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            refuse(why);
        }
    }

    /** Closes the connection if it is to another node, which may hang. Thread-safe. */
    void targetChanged() {
        client.eventLoop()
                .execute(
                        () -> {
                            if (upstream != null && !Objects.equals(node, active.get())) {
                                upstream.unsafe().close(upstream.voidPromise());
                            }
                        });
    }

    void refuse(String why) {
        ConnectionCloseLog.log(client, "its requests cannot be forwarded, because " + why);
        var _ = client.close();
    }
}
