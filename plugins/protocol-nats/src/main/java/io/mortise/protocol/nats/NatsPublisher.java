// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Handles the PUB and HPUB commands of one connection. Confined to its event loop. */
final class NatsPublisher {
    private static final byte[] JETSTREAM_API = "$JS/".getBytes(US_ASCII);
    private static final NatsError INVALID_HEADERS =
            NatsError.malformed(
                    "the headers are invalid, or exceed %d lines or %d bytes"
                            .formatted(HeaderBlocks.MAX_HEADERS, HeaderBlocks.MAX_BYTES));

    /** At this QoS, a publish completes when the message is as durable as its topic requires. */
    private static final byte QOS = 1;

    private final NatsConnection client;
    private final NatsLoop loop;
    private final NatsServer server;
    private final Answers answers;
    private final NatsSubscriber subscriber;

    NatsPublisher(
            NatsConnection client,
            NatsLoop loop,
            NatsServer server,
            Answers answers,
            NatsSubscriber subscriber) {
        this.client = client;
        this.loop = loop;
        this.server = server;
        this.answers = answers;
        this.subscriber = subscriber;
    }

    void publish(Command command, ByteBuf in, int index, int bodyBytes) {
        Address address = command.address(0, loop.subjects());
        Address reply = command.hasOption() ? command.address(1, loop.subjects()) : null;
        int headerBytes = (int) command.headerBytes();
        List<Header> headers = headers(reply, in, index, headerBytes);
        if (command.verb() == Command.Verb.HPUB && !client.options().headers()) {
            client.fail(NatsError.malformed("HPUB needs the option headers in CONNECT"));
        } else if (headers == null) {
            client.fail(INVALID_HEADERS);
        } else if (address == null
                || command.length() > MessageEncoder.MAX_SUBJECT_BYTES
                || (command.hasOption() && reply == null)) {
            client.fail(NatsError.PUBLISH_SUBJECT);
        } else if (isJetStream(address.bytes())) {
            refuseJetStream(command.text(0), reply);
        } else if (reply != null && hasNoResponders(address, reply)) {
            reportNoResponders(reply);
        } else {
            ByteBuf payload = in.retainedSlice(index + headerBytes, bodyBytes - headerBytes);
            client.session()
                    .publish(
                            new Message(address, payload, headers, QOS, false, -1),
                            answers.publishing(address));
        }
    }

    /**
     * Returns true if a request is answered with status 503 instead of being stored. A request that
     * the user may not publish takes the usual way, to its refusal.
     */
    private boolean hasNoResponders(Address address, Address reply) {
        return client.options().noResponders()
                && server.settings().noResponders()
                && !server.broker().sessions().hasSubscribers(client.principal().tenant(), address)
                && subscriber.hasInbox(reply)
                && client.mayWrite(address);
    }

    private void reportNoResponders(Address reply) {
        answers.then(
                () -> {
                    client.answer(null);
                    subscriber.sendNoResponders(reply);
                });
    }

    /** Returns null if the header block is invalid. */
    private static @Nullable List<Header> headers(
            @Nullable Address reply, ByteBuf in, int index, int headerBytes) {
        List<Header> ofReply =
                reply == null
                        ? List.of()
                        : List.of(new Header(HeaderNames.REPLY_TO, reply.bytes()));
        if (headerBytes == 0) {
            return ofReply;
        }
        List<Header> all = new ArrayList<>(ofReply);
        return HeaderBlocks.decode(in, index, headerBytes, all) ? all : null;
    }

    private static boolean isJetStream(byte[] address) {
        return address[0] == '$' && Arrays.mismatch(address, JETSTREAM_API) == JETSTREAM_API.length;
    }

    /** Clients report status 503 from this API as a server without JetStream. */
    private void refuseJetStream(String subject, @Nullable Address reply) {
        answers.then(
                () -> {
                    boolean notified =
                            reply != null
                                    && client.options().noResponders()
                                    && subscriber.sendNoResponders(reply);
                    client.answer(notified ? null : NatsError.jetStream(subject));
                });
    }
}
