// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The settings that a client reports on its telemetry stream.
 *
 * @param topics the topics that a producer sends to
 * @param group a consumer's group; the name is empty for a producer
 * @param language the client's language as a name of remoting's LanguageCode
 */
public record ClientSettings(
        ClientType type,
        List<Resource> topics,
        Resource group,
        List<Subscription> subscriptions,
        String language,
        String version) {
    private static final int PUBLISHING = 5;
    private static final int SUBSCRIPTION = 6;

    /** A topic that a consumer reads. */
    public record Subscription(Resource topic, Requests.FilterExpression filter) {}

    /**
     * Returns the settings in a telemetry command, or null if the command is of another type.
     *
     * @throws MalformedMessageException if the command is invalid
     */
    public static @Nullable ClientSettings read(byte[] command) {
        ProtobufFields outer = ProtobufFields.of(command);
        if (!outer.has(2)) {
            return null;
        }
        ProtobufFields fields = outer.message(2);
        ProtobufFields subscription = fields.message(SUBSCRIPTION);
        return new ClientSettings(
                ClientType.of(fields.int32(1)),
                fields.message(PUBLISHING).messages(1, Resource::read),
                Resource.read(subscription.message(1)),
                subscription.messages(
                        2,
                        entry ->
                                new Subscription(
                                        Resource.read(entry.message(1)),
                                        Requests.FilterExpression.read(entry.message(2)))),
                language(fields.message(7).int32(1)),
                fields.message(7).text(2));
    }

    private static String language(int number) {
        return switch (number) {
            case 1 -> "JAVA";
            case 2 -> "CPP";
            case 3 -> "DOTNET";
            case 4 -> "GO";
            case 5 -> "RUST";
            case 6 -> "PYTHON";
            case 7 -> "PHP";
            case 8 -> "NODE_JS";
            case 9 -> "RUBY";
            default -> "OTHER";
        };
    }

    /**
     * Encodes the broker's settings for a producer: three send attempts, with a backoff from 10 ms
     * to 1 s.
     */
    public byte[] ofProducer(int maxBodyBytes) {
        var backoff = new Encoder().millis(1, 10).millis(2, 1000).fraction(3, 2);
        var publishing = new Encoder();
        topics.forEach(topic -> publishing.message(1, topic.write()));
        publishing.number(2, maxBodyBytes).flag(3, true);
        return answer(new Encoder().number(1, 3).message(2, backoff), PUBLISHING, publishing);
    }

    /**
     * Encodes the broker's settings for a consumer.
     *
     * @param retryMillis the delay before each retry; the last value applies to all later retries
     */
    public byte[] ofConsumer(
            boolean fifo, int maxAttempts, List<Long> retryMillis, int batchSize, long pollMillis) {
        var backoff = new Encoder();
        retryMillis.forEach(millis -> backoff.millis(1, millis));
        var subscription =
                new Encoder()
                        .message(1, group.write())
                        .flag(3, fifo)
                        .number(4, batchSize)
                        .millis(5, pollMillis);
        return answer(
                new Encoder().number(1, maxAttempts).message(3, backoff),
                SUBSCRIPTION,
                subscription);
    }

    private byte[] answer(Encoder retries, int number, Encoder role) {
        var noMetrics = new Encoder().flag(1, false);
        var settings =
                new Encoder()
                        .number(1, type.number())
                        .message(3, retries)
                        .message(number, role)
                        .message(8, noMetrics);
        return Responses.of(Status.OK).message(2, settings).toBytes();
    }
}
