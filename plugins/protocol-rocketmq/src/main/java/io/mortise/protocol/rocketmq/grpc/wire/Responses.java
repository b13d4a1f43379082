// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;

import java.util.List;

/** What the broker answers, as bytes. Each answer has its status in field 1. */
public final class Responses {
    private Responses() {}

    /**
     * One queue of a topic as routes and assignments show it.
     *
     * @param id -1 for whichever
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
            // Packed, as proto3 writes it: the JavaScript client reads nothing else.
            byte[] types = new byte[accepted.size()];
            for (int i = 0; i < types.length; i++) {
                types[i] = (byte) accepted.get(i).number();
            }
            return queue.bytes(5, ByteString.copyFrom(types));
        }
    }

    /** What became of one message that was sent; texts that do not apply are empty. */
    public record Sent(
            Status status,
            String messageId,
            String transactionId,
            long offset,
            String recallHandle) {}

    static Encoder of(Status status) {
        return new Encoder().message(1, status.write());
    }

    /** An answer of any method that has nothing but its status. */
    public static byte[] status(Status status) {
        return of(status).toBytes();
    }

    /** Of ChangeInvisibleDuration with the new handle, of RecallMessage with the message's id. */
    public static byte[] text(String text) {
        return of(Status.OK).text(2, text).toBytes();
    }

    /** Of GetOffset and QueryOffset. */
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

    /** With one status for each entry. */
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

    /** A part of the answer to ReceiveMessage or PullMessage. */
    public static byte[] message(Message message, Message.Stored stored) {
        return new Encoder().message(2, message.write(stored)).toBytes();
    }

    /** The last part of the answer to ReceiveMessage. */
    public static byte[] deliveryTime(long millis) {
        return new Encoder().millis(3, millis).toBytes();
    }

    /** The last part of the answer to PullMessage. */
    public static byte[] nextOffset(long offset) {
        return new Encoder().number(3, offset).toBytes();
    }

    /** The telemetry command that asks a producer how a transaction ended. */
    public static byte[] recoverTransaction(
            Message message, Message.Stored stored, String transactionId) {
        return of(Status.OK)
                .message(5, new Encoder().message(1, message.write(stored)).text(2, transactionId))
                .toBytes();
    }
}
