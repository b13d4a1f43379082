// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;

import java.util.List;

/** Encodes the responses of the gRPC service. The status of a response is field 1. */
public final class Responses {
    private Responses() {}

    /**
     * A queue of a topic as it appears in routes and assignments.
     *
     * @param id the queue id, or -1 for any queue
     */
    public record RoutedQueue(
            Resource topic,
            int id,
            boolean readable,
            boolean writable,
            String brokerName,
            Endpoints endpoints,
            List<MessageType> accepted) {
        Encoder write() {
            var broker = new Encoder().text(1, brokerName).bytes(3, endpoints.encoded());
            int permission = 1 + (readable ? 1 : 0) + (writable ? 2 : 0);
            var queue =
                    new Encoder()
                            .message(1, topic.write())
                            .number(2, id)
                            .number(3, permission)
                            .message(4, broker);
            // Use packed encoding, as proto3 does: the JavaScript client accepts no other.
            byte[] types = new byte[accepted.size()];
            for (int i = 0; i < types.length; i++) {
                types[i] = (byte) accepted.get(i).number();
            }
            return queue.bytes(5, ByteString.copyFrom(types));
        }
    }

    /** The send result of one message. Strings that do not apply are empty. */
    public record Sent(
            Status status,
            String messageId,
            String transactionId,
            long offset,
            String recallHandle) {}

    static Encoder of(Status status) {
        return new Encoder().message(1, status.write());
    }

    /** Encodes a response that contains only a status, which is valid for any method. */
    public static byte[] status(Status status) {
        return of(status).toBytes();
    }

    /**
     * Encodes a ChangeInvisibleDuration response with the new handle, or a RecallMessage response
     * with the message id.
     */
    public static byte[] text(String text) {
        return of(Status.OK).text(2, text).toBytes();
    }

    /** Encodes a GetOffset or QueryOffset response. */
    public static byte[] offset(long offset) {
        return of(Status.OK).number(2, offset).toBytes();
    }

    public static byte[] route(List<RoutedQueue> queues) {
        Encoder answer = of(Status.OK);
        queues.forEach(queue -> answer.message(2, queue.write()));
        return answer.toBytes();
    }

    public static byte[] assignment(RoutedQueue queue) {
        return of(Status.OK).message(2, new Encoder().message(1, queue.write())).toBytes();
    }

    public static byte[] sent(List<Sent> entries) {
        Encoder answer = of(Status.ofAll(entries.stream().map(Sent::status).toList()));
        for (Sent each : entries) {
            answer.message(
                    2,
                    of(each.status)
                            .text(2, each.messageId)
                            .text(3, each.transactionId)
                            .number(4, each.offset)
                            .text(5, each.recallHandle));
        }
        return answer.toBytes();
    }

    /** Encodes an AckMessage response with one status for each entry. */
    public static byte[] acknowledged(List<Requests.Handle> entries, List<Status> statuses) {
        Encoder answer = of(Status.ofAll(statuses));
        for (int i = 0; i < entries.size(); i++) {
            Requests.Handle entry = entries.get(i);
            answer.message(
                    2,
                    new Encoder()
                            .text(1, entry.messageId())
                            .text(2, entry.receiptHandle())
                            .message(3, statuses.get(i).write()));
        }
        return answer.toBytes();
    }

    /** Encodes one message of a ReceiveMessage or PullMessage response stream. */
    public static byte[] message(Message message, Message.Stored stored) {
        return new Encoder().message(2, message.write(stored)).toBytes();
    }

    /** Encodes the last part of a ReceiveMessage response stream. */
    public static byte[] deliveryTime(long millis) {
        return new Encoder().millis(3, millis).toBytes();
    }

    /** Encodes the last part of a PullMessage response stream. */
    public static byte[] nextOffset(long offset) {
        return new Encoder().number(3, offset).toBytes();
    }

    /** Encodes the telemetry command that asks a producer for the outcome of a transaction. */
    public static byte[] recoverTransaction(
            Message message, Message.Stored stored, String transactionId) {
        return of(Status.OK)
                .message(5, new Encoder().message(1, message.write(stored)).text(2, transactionId))
                .toBytes();
    }
}
