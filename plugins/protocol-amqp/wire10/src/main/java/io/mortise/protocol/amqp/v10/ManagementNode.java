// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.ReceivedMessage;
import io.mortise.protocol.amqp.v10.message.TypeCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The node {@code /management} of RabbitMQ 4: a pair of links with one name, which carries
 * HTTP-like requests and responses. This object is the source of the responses.
 */
final class ManagementNode implements MessageSource {
    static final String ADDRESS = "/management";

    /** The size of the responses that may wait for credit. */
    private static final int MAX_WAITING_BYTES = 64 * 1024;

    private static final Map<Symbol, Object> PAIRED = Map.of(Symbol.valueOf("paired"), true);

    private final SendingLink link;
    private final Deque<byte[]> responses = new ArrayDeque<>();
    private int waitingBytes;

    private ManagementNode(SendingLink link) {
        this.link = link;
    }

    static void attach(SendingLink link, Source source) {
        if (source.getFilter() != null && !source.getFilter().isEmpty()) {
            throw ConditionException.notImplemented("filters on " + ADDRESS);
        }
        link.answer().setProperties(PAIRED);
        link.open(source, new ManagementNode(link));
    }

    static void attach(ReceivingLink link, Target target) {
        link.answer().setProperties(PAIRED);
        link.open(target, request -> partnerOf(link).handle(link, request));
    }

    private static ManagementNode partnerOf(ReceivingLink requests) {
        for (SendingLink link : requests.session().links(SendingLink.class)) {
            if (link.isAttached()
                    && link.name().equals(requests.name())
                    && link.source() instanceof ManagementNode node) {
                return node;
            }
        }
        throw new ConditionException(
                AmqpError.PRECONDITION_FAILED,
                "a request needs a receiver from " + ADDRESS + " with the same link name");
    }

    private void handle(ReceivingLink requests, IncomingDelivery request) {
        Amqp10Connection connection = link.connection();
        if (request.state() instanceof TransactionalState) {
            throw ConditionException.notImplemented("management requests in a transaction");
        }
        if (waitingBytes > MAX_WAITING_BYTES) {
            throw new ConditionException(
                    AmqpError.RESOURCE_LIMIT_EXCEEDED,
                    "over " + MAX_WAITING_BYTES + " bytes of responses wait for credit");
        }
        ReceivedMessage message = request.parse();
        Properties properties = message.properties();
        var call =
                new ManagementCall(
                        connection,
                        String.valueOf(properties.getSubject()),
                        String.valueOf(properties.getTo()),
                        message.value() instanceof Map<?, ?> body ? body : Map.of());
        requests.settle(request, Accepted.getInstance());
        connection.await(
                connection
                        .underWay()
                        .none()
                        .thenComposeAsync(_ -> call.run(), connection.executor()),
                (response, failure) -> {
                    if (failure == null) {
                        respond(properties, response);
                    } else {
                        refuse(properties, ConditionException.of(failure));
                    }
                });
    }

    /**
     * Answers as RabbitMQ does, whose clients recognise a missing right by the end of the session.
     */
    private void refuse(Properties request, ConditionException error) {
        String text = String.valueOf(error.getMessage());
        if (text.endsWith("contains reserved prefix 'amq.*'")) {
            respond(request, new ManagementCall.Response(403, text));
        } else if (error.condition().equals(AmqpError.UNAUTHORIZED_ACCESS)) {
            link.session().fail(error);
        } else if (error.condition().equals(AmqpError.NOT_FOUND)
                && !"/bindings".equals(request.getTo())) {
            respond(request, new ManagementCall.Response(404, text));
        } else {
            respond(
                    request,
                    new ManagementCall.Response(
                            text.startsWith("inequivalent arg") || text.startsWith("invalid arg")
                                    ? 409
                                    : 400,
                            text));
        }
    }

    private void respond(Properties request, ManagementCall.Response response) {
        ByteBuf out = Unpooled.buffer();
        TypeCodec codec = link.services().codec();
        codec.write(
                new Properties()
                        .setSubject(Integer.toString(response.status()))
                        .setCorrelationId(request.getMessageId()),
                out);
        codec.write(new ApplicationProperties(Map.of("http:response", "1.1")), out);
        codec.write(new AmqpValue<>(response.body()), out);
        waitingBytes += out.readableBytes();
        responses.add(ByteBufUtil.getBytes(out));
        link.guard(this::refresh);
    }

    @Override
    public void refresh() {
        while (!responses.isEmpty() && link.canSend()) {
            byte[] response = responses.remove();
            waitingBytes -= response.length;
            link.send(Unpooled.wrappedBuffer(response), 0);
        }
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return Link.DONE;
    }

    @Override
    public void stop() {
        responses.clear();
    }
}
