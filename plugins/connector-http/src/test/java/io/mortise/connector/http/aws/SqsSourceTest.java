// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The kit, and the answers of SQS that an emulator does not give. */
@Tag("system")
class SqsSourceTest extends SourceConnectorTck {
    private final MockSqs queue = new MockSqs();

    SqsSourceTest() throws IOException {}

    @Override
    protected SourceConnector connector() {
        return new SqsSource();
    }

    @Override
    protected Map<String, String> settings() {
        return queue.settings(
                "queue.url", "http://127.0.0.1/1/orders", "visibility.timeout.seconds", "3");
    }

    @Override
    protected void give(List<Long> numbers) throws Exception {
        for (long number : numbers) {
            queue.send("{\"id\": " + number + "}", Map.of());
        }
    }

    @AfterEach
    void close() {
        queue.close();
    }

    @Override
    protected void away() {
        queue.setAway(true);
    }

    @Override
    protected void back() {
        queue.setAway(false);
    }

    @Test
    void messageIsDeletedOnlyAfterItsRecordIsStored() throws Exception {
        queue.send(
                "°€😀",
                Map.of(
                        "Attributes", Map.of("MessageGroupId", "group", "SentTimestamp", "5"),
                        "MessageAttributes",
                                Map.of(
                                        "raw",
                                        Map.of(
                                                "DataType",
                                                "Binary",
                                                "BinaryValue",
                                                new byte[] {0, -1}))));
        try (var harness = new SourceHarness(connector(), "move", settings());
                SourceRun run = harness.task()) {
            start(run);
            List<SourceRecord> records = run.poll();
            assertThat(queue.size()).isOne();
            run.committed(records);
            assertThat(queue.size()).isZero();

            SourceRecord record = records.getFirst();
            assertThat(record.value()).asString(UTF_8).isEqualTo("°€😀");
            assertThat(record.key()).asString().isEqualTo("group");
            assertThat(record.headers())
                    .map(Header::name)
                    .containsExactly("raw", "sqs.message.id", "sqs.sent.ms");
            assertThat(record.headers().getFirst().value()).containsExactly(0, -1);
        }
    }

    @Test
    void faultsAreReported() throws Exception {
        try (var harness = new SourceHarness(connector(), "move", settings());
                SourceRun run = harness.task()) {
            start(run);
            give(List.of(1L, 2L));
            queue.failOneDeletion();
            assertThatThrownBy(() -> run.committed(run.poll()))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("InternalError");
            assertThat(queue.size()).isOne();

            queue.send("changed", Map.of("MD5OfBody", "0"));
            assertThatThrownBy(run::poll)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("checksum");

            queue.failOnce("ReceiveMessage", "QueueDoesNotExist");
            assertThatThrownBy(run::poll).isInstanceOf(RefusedException.class);
        }
    }

    /** Starts a new connector, whose first poll only stores its position. */
    private static void start(SourceRun run) throws Exception {
        run.start();
        assertThat(run.poll()).isEmpty();
    }

    @Test
    void messagesFromARejectedOneOnAreNotDeleted() throws Exception {
        give(List.of(1L, 2L, 3L));
        try (var harness = new SourceHarness(connector(), "move", settings());
                SourceRun run = harness.task()) {
            start(run);
            run.committed(run.poll().subList(0, 1));
            assertThat(queue.size()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 59, false", "none, 61, true", "all, 61, false"})
    void pauseBeyondTheRetentionIsAGap(String tolerance, int minutes, boolean fails)
            throws Exception {
        Map<String, String> settings = settings();
        settings.put("errors.tolerance", tolerance);
        long startMillis =
                System.currentTimeMillis() - 2_000; // The server's time has whole seconds.
        give(List.of(1L));
        try (var harness = new SourceHarness(connector(), "move", settings);
                SourceRun run = harness.task()) {
            harness.setPosition("orders", Long.toString(startMillis - minutes * 60_000L));
            if (fails) {
                assertThatThrownBy(() -> run.bring(_ -> true))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContainingAll("3600 s", "positions move --set orders=now");
                assertThat(queue.deliveries()).isZero();
                run.stop();
                harness.setPosition("orders", "now");
            }
            run.bring(records -> records.size() == 1);
            assertThat(harness.positions().get("orders")).asLong().isGreaterThan(startMillis);
        }
    }

    @Test
    void backlogThatIsAboutToExpireIsAGap() throws Exception {
        sendWithAge(3_570);
        try (var harness = new SourceHarness(connector(), "move", settings());
                SourceRun run = harness.task()) {
            harness.setPosition("orders", Long.toString(System.currentTimeMillis()));
            assertThatThrownBy(() -> run.bring(_ -> true))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContainingAll("backlog", "positions move --set orders=now");
            assertThat(harness.records()).hasSize(1);
            run.stop();

            sendWithAge(3_570);
            harness.setPosition("orders", "now");
            run.bring(records -> records.size() == 2);
            give(List.of(1L));
            run.bring(records -> records.size() == 3);
        }
    }

    @Test
    void positionInABacklogIsTheTimeOfItsMessages() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            sendWithAge(3_000);
        }
        long backlogMillis = System.currentTimeMillis() - 3_000_000;
        try (var harness = new SourceHarness(connector(), "move", settings());
                SourceRun run = harness.task()) {
            harness.setPosition("orders", Long.toString(backlogMillis - 100_000));
            run.start();
            run.committed(run.poll());
            assertThat(run.poll()).as("the poll that stores the position").isEmpty();
            assertThat(harness.positions().get("orders"))
                    .asLong()
                    .isBetween(backlogMillis - 60_000, backlogMillis);
        }
    }

    private void sendWithAge(int seconds) throws Exception {
        long sentMillis = System.currentTimeMillis() - seconds * 1_000L;
        queue.send("{}", Map.of("Attributes", Map.of("SentTimestamp", Long.toString(sentMillis))));
    }

    @Test
    void otherTasksWaitWhileTheBrokerDoesNotStoreAPoll() throws Exception {
        give(List.of(1L));
        try (var harness = new SourceHarness(new OneGeneration(), "move", settings());
                SourceRun blocked = harness.task();
                SourceRun other = harness.task()) {
            start(blocked);
            other.start();
            List<SourceRecord> held = blocked.poll();
            Await.until("the visibility timeout has passed", queue::hasVisibleMessage);
            assertThat(other.poll()).isEmpty();
            assertThat(queue.deliveries()).isOne();

            blocked.committed(held);
            give(List.of(2L));
            assertThat(other.poll()).hasSize(1);
        }
    }

    /** Gives all tasks the same epoch, as the broker does with {@code tasks.max}. */
    private static final class OneGeneration implements SourceConnector {
        private final SqsSource source = new SqsSource();
        private final List<TaskContext> contexts = new ArrayList<>();

        @Override
        public SourceTask task(TaskContext context) {
            contexts.add(context);
            return source.task(contexts.getFirst());
        }

        @Override
        public String name() {
            return source.name();
        }

        @Override
        public String description() {
            return source.description();
        }

        @Override
        public List<Setting> settings() {
            return source.settings();
        }

        @Override
        public void test(TaskContext context) throws Exception {
            source.test(context);
        }

        @Override
        public Guarantee guarantee(Settings settings) {
            return source.guarantee(settings);
        }
    }

    /** The expected signature was computed by botocore. */
    @Test
    void signatureEqualsThatOfAmazonsLibrary() throws Exception {
        var settings =
                new Settings(
                        Map.of(
                                "region",
                                "eu-west-1",
                                "access.key.id",
                                "AKID",
                                "secret.access.key",
                                "se+cr/et",
                                "session.token",
                                "to/ken="));
        var signer =
                new RequestSigner(
                        settings, "sqs", AwsSettings.endpoint(settings, "sqs").getRawAuthority());

        Map<String, String> headers =
                signer.sign(
                        Map.of(
                                "content-type",
                                "application/x-amz-json-1.0",
                                "x-amz-target",
                                "AmazonSQS.ReceiveMessage"),
                        "{}".getBytes(UTF_8),
                        Instant.parse("2026-03-04T05:06:07Z"));

        assertThat(headers)
                .containsEntry(
                        "authorization",
                        "AWS4-HMAC-SHA256 Credential=AKID/20260304/eu-west-1/sqs/aws4_request,"
                            + " SignedHeaders=content-type;host;x-amz-date;x-amz-security-token;x-amz-target,"
                            + " Signature=c407139561502a5686dd989510f005182c7c7c6d2c4c254a5720add18e9dd727");
    }
}
