// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.kafka.coordinator.TransactionCoordinators;
import io.mortise.protocol.kafka.mapping.ProducedBatch;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.Traffic;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.protocol.AppendGuard;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.apache.kafka.common.message.ProduceRequestData;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The active node's part of a produce request that a broker node handles: it counts the records,
 * and admits those of transactions.
 */
public final class ProduceGuard implements AppendGuard {
    private final Security security;
    private final TransactionCalls calls;
    private final Traffic traffic;

    public ProduceGuard(Security security, TransactionCoordinators coordinators, Traffic traffic) {
        this.security = security;
        this.calls = new TransactionCalls(coordinators);
        this.traffic = traffic;
    }

    /**
     * Encodes the size of a request and, if it has a transactional id, that id, its version and the
     * client id. Nodes of two releases exchange this, so it may only be extended at its end.
     */
    static ByteBuf attachment(Request<ProduceRequestData> request) {
        String transactionalId = request.message().transactionalId();
        ByteBuf out =
                Unpooled.buffer(Integer.BYTES + 1)
                        .writeInt(request.frameBytes())
                        .writeBoolean(transactionalId != null);
        return transactionalId == null
                ? out
                : putText(
                        putText(out, transactionalId).writeShort(request.version()),
                        request.header().clientId());
    }

    private static ByteBuf putText(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return out.writeInt(bytes.length).writeBytes(bytes);
    }

    private static String getText(ByteBuf in) {
        return in.readCharSequence(in.readInt(), UTF_8).toString();
    }

    @Override
    public CompletionStage<? extends AppendGuard.Permit> enter(AppendStream.Append append) {
        ByteBuf in = append.attachment();
        traffic.receivedBytes().add((long) Integer.BYTES + in.readInt());
        if (!in.readBoolean()) {
            return CompletableFuture.completedFuture(new Admitted(traffic, null));
        }
        String id = getText(in);
        var write = new TransactionalWrite(id, in.readShort());
        append.batches()
                .forEach(it -> write.add(it.topic(), it.partition(), it.bytes().nioBuffer()));
        return write.enter(
                        calls,
                        append.principal().tenant(),
                        () ->
                                security.allowed(
                                        append.principal(),
                                        append.host(),
                                        Operation.WRITE,
                                        ResourceType.TRANSACTION,
                                        id),
                        getText(in),
                        append.host())
                .thenApply(_ -> new Admitted(traffic, write));
    }

    private record Admitted(Traffic traffic, @Nullable TransactionalWrite write)
            implements AppendGuard.Permit {
        @Override
        public AppendStream.@Nullable Result check(AppendStream.Batch batch) {
            ProducedBatch.Fault fault =
                    TransactionalWrite.validate(
                            write, batch.topic(), batch.partition(), batch.bytes().nioBuffer());
            return fault == null
                    ? null
                    : AppendStream.Result.refused(
                            new Refusal(Reason.INVALID_TRANSACTION, fault.message()),
                            fault.error().code());
        }

        @Override
        public void appended(AppendStream.Batch batch) {
            traffic.publishes()
                    .add(
                            batch.bytes()
                                            .getInt(
                                                    batch.bytes().readerIndex()
                                                            + BatchHeader.LAST_OFFSET_DELTA)
                                    + 1L);
            if (write != null) {
                write.appended(batch.topic(), batch.partition());
            }
        }

        @Override
        public void leave() {
            if (write != null) {
                write.leave();
            }
        }
    }
}
