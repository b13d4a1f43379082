// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import java.util.List;

/**
 * The request messages of the gRPC service. Times are in milliseconds, or -1 if absent. Each {@code
 * read} method takes an array that must not be modified afterwards, and throws {@link
 * MalformedMessageException} on invalid input.
 */
public final class Requests {
    private static final int SQL = 2;

    private Requests() {}

    /** A queue of a topic. An id of -1 means any queue. */
    public record MessageQueue(Resource topic, int id) {
        static MessageQueue read(ProtobufFields fields) {
            return new MessageQueue(Resource.read(fields.message(1)), fields.int32(2));
        }
    }

    /** A tag expression or an SQL92 condition. */
    public record FilterExpression(boolean sql, String expression) {
        static FilterExpression read(ProtobufFields fields) {
            return new FilterExpression(fields.int32(1) == SQL, fields.text(2));
        }
    }

    public record QueryRoute(Resource topic, Endpoints endpoints) {
        public static QueryRoute read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new QueryRoute(Resource.read(fields.message(1)), new Endpoints(fields.bytes(2)));
        }
    }

    public record QueryAssignment(Resource topic, Resource group, Endpoints endpoints) {
        public static QueryAssignment read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new QueryAssignment(
                    Resource.read(fields.message(1)),
                    Resource.read(fields.message(2)),
                    new Endpoints(fields.bytes(3)));
        }
    }

    /** A heartbeat request. For a producer, the group name is empty. */
    public record Heartbeat(Resource group, ClientType type) {
        public static Heartbeat read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new Heartbeat(Resource.read(fields.message(1)), ClientType.of(fields.int32(2)));
        }
    }

    public record SendMessage(List<Message> messages) {
        public static SendMessage read(byte[] bytes) {
            return new SendMessage(ProtobufFields.of(bytes).messages(1, Message::read));
        }
    }

    /**
     * A request for messages. They stay invisible for {@code invisibleMillis} or, with {@code
     * autoRenew}, while the client is connected.
     */
    public record ReceiveMessage(
            Resource group,
            Resource topic,
            FilterExpression filter,
            int batchSize,
            long invisibleMillis,
            boolean autoRenew,
            long pollMillis,
            String attemptId) {
        public static ReceiveMessage read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new ReceiveMessage(
                    Resource.read(fields.message(1)),
                    MessageQueue.read(fields.message(2)).topic(),
                    FilterExpression.read(fields.message(3)),
                    fields.int32(4),
                    fields.millis(5),
                    fields.flag(6),
                    fields.millis(7),
                    fields.text(8));
        }
    }

    /** Identifies a message that was delivered to a consumer. */
    public record Handle(String messageId, String receiptHandle) {}

    public record AckMessage(Resource group, Resource topic, List<Handle> entries) {
        public static AckMessage read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new AckMessage(
                    Resource.read(fields.message(1)),
                    Resource.read(fields.message(2)),
                    fields.messages(3, entry -> new Handle(entry.text(1), entry.text(2))));
        }
    }

    public record ForwardToDeadLetterQueue(Resource group, Resource topic, String receiptHandle) {
        public static ForwardToDeadLetterQueue read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new ForwardToDeadLetterQueue(
                    Resource.read(fields.message(1)),
                    Resource.read(fields.message(2)),
                    fields.text(3));
        }
    }

    public record ChangeInvisibleDuration(
            Resource group, Resource topic, String receiptHandle, long invisibleMillis) {
        public static ChangeInvisibleDuration read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new ChangeInvisibleDuration(
                    Resource.read(fields.message(1)),
                    Resource.read(fields.message(2)),
                    fields.text(3),
                    fields.millis(4));
        }
    }

    /**
     * A request to end a transaction. If neither {@code commit} nor {@code rollback} is set, the
     * producer does not know the outcome yet.
     */
    public record EndTransaction(
            Resource topic,
            String messageId,
            String transactionId,
            boolean commit,
            boolean rollback) {
        public static EndTransaction read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new EndTransaction(
                    Resource.read(fields.message(1)),
                    fields.text(2),
                    fields.text(3),
                    fields.int32(4) == 1,
                    fields.int32(4) == 2);
        }
    }

    public record RecallMessage(Resource topic, String handle) {
        public static RecallMessage read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new RecallMessage(Resource.read(fields.message(1)), fields.text(2));
        }
    }

    public record PullMessage(
            Resource group,
            MessageQueue queue,
            long offset,
            int batchSize,
            FilterExpression filter,
            long pollMillis) {
        public static PullMessage read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new PullMessage(
                    Resource.read(fields.message(1)),
                    MessageQueue.read(fields.message(2)),
                    fields.int64(3),
                    fields.int32(4),
                    FilterExpression.read(fields.message(5)),
                    fields.millis(6));
        }
    }

    /** An UpdateOffset request, or a GetOffset request, which has no offset. */
    public record GroupOffset(Resource group, MessageQueue queue, long offset) {
        public static GroupOffset read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new GroupOffset(
                    Resource.read(fields.message(1)),
                    MessageQueue.read(fields.message(2)),
                    fields.int64(3));
        }
    }

    public record QueryOffset(MessageQueue queue, int policy, long timestampMillis) {
        public static final int BEGINNING = 0;
        public static final int END = 1;
        public static final int TIMESTAMP = 2;

        public static QueryOffset read(byte[] bytes) {
            ProtobufFields fields = ProtobufFields.of(bytes);
            return new QueryOffset(
                    MessageQueue.read(fields.message(1)), fields.int32(2), fields.millis(3));
        }
    }
}
