// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;

import io.mortise.connector.mongodb.sink.MongoSink;
import io.mortise.connector.mongodb.source.MongoSource;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkTask.Rejections;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs the sink and the source through a failover of a replica set of three that loses a commit.
 */
@Tag("system")
@Tag("no-rerun")
class MongoFailoverTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<Member> members = new ArrayList<>();

    @TempDir private Path folder;

    private record Member(String host, ServerProcess process, MongoClient client) {
        Document run(String command) {
            return client.getDatabase("admin").runCommand(Document.parse(command));
        }

        void becomePrimary() {
            ConnectorBroker.await(
                    () -> {
                        if (run("{hello: 1}").getBoolean("isWritablePrimary")) {
                            return true;
                        }
                        run("{replSetStepUp: 1}");
                        return false;
                    },
                    () -> host + " is not elected");
        }

        Iterable<Integer> ids() {
            return client.getDatabase("shop")
                    .getCollection("orders")
                    .distinct("_id", Integer.class)
                    .into(new ArrayList<>());
        }
    }

    @BeforeEach
    void startReplicaSet() throws Exception {
        List<String> config = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int port = FreePorts.next();
            String host = "127.0.0.1:" + port;
            members.add(
                    new Member(
                            host,
                            MongoServer.launch(folder.resolve("member" + i), port, true),
                            MongoClients.create("mongodb://" + host + "/?directConnection=true")));
            config.add("{_id: %d, host: '%s'}".formatted(i, host));
        }
        // The long timeout leaves all elections to the test.
        members.getFirst()
                .run(
                        "{replSetInitiate: {_id: 'rs', members: %s, settings: {electionTimeoutMillis: 600000, heartbeatIntervalMillis: 500, catchUpTimeoutMillis: 0}}}"
                                .formatted(config));
        for (Member member : members) {
            ConnectorBroker.await(
                    () -> member.run("{hello: 1}").getBoolean("secondary"),
                    () -> member.host() + " has not joined");
        }
        members.getFirst().becomePrimary();
    }

    @AfterEach
    void stopReplicaSet() throws InterruptedException {
        for (Member member : members) {
            member.client().close();
            member.process().kill();
        }
    }

    /**
     * An invalid record splits a batch into two commits, of different partitions. The first reaches
     * only the old primary, and the second is retried on the new one.
     */
    @Test
    void everyRecordArrivesOnceThoughTheFailoverLosesACommit() throws Exception {
        String uri =
                members.stream()
                        .map(Member::host)
                        .collect(
                                joining(
                                        ",",
                                        "mongodb://",
                                        "/?replicaSet=rs&serverSelectionTimeoutMS=60000"));
        var shop = members.getFirst().client().getDatabase("shop");
        shop.runCommand(Document.parse("{create: 'orders', validator: {_id: {$gte: 0}}}"));
        try (var out =
                        new SinkHarness(
                                new MongoSink(),
                                "out",
                                Map.of(
                                        "connection.uri",
                                        uri,
                                        "database",
                                        "shop",
                                        "errors.tolerance",
                                        "all"),
                                "orders");
                var in =
                        new SourceHarness(
                                new MongoSource(),
                                "in",
                                Map.of(
                                        "connection.uri",
                                        uri,
                                        "database",
                                        "shop",
                                        "collection",
                                        "orders"));
                var sink = out.task();
                var source = in.task()) {
            out.patience(PATIENCE);
            in.patience(PATIENCE);
            source.start();
            append(out, 0, 1);
            sink.finish();
            source.bring(records -> !records.isEmpty());
            shop.runCommand(
                    Document.parse("{insert: 'barrier', documents: [{}], writeConcern: {w: 3}}"));

            append(out, 0, 2, -3);
            append(out, 1, 4);
            out.append(1, 5, null, "not JSON".getBytes(UTF_8));
            // Rejections are reported inside their transaction, before its commit.
            Rejections failOverInSecondCommit =
                    rejected -> {
                        if (rejected.getFirst().source().partition() == 0) {
                            setReplicationFailPoint("alwaysOn");
                        } else {
                            failOver();
                        }
                    };
            assertThatThrownBy(() -> sink.put(4, failOverInSecondCommit))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("positions that were last committed");
            sink.stop();
            append(out, 1, 6);
            sink.finish();

            assertThat(members.get(1).ids()).containsExactlyInAnyOrder(1, 2, 4, 6);
            source.bring(records -> records.size() >= 4);
            assertThat(in.records())
                    .extracting(it -> Document.parse(new String(it.key(), UTF_8)).getInteger("_id"))
                    .containsExactly(1, 2, 4, 6);
        }
    }

    private void failOver() {
        assertThat(members.getFirst().ids()).containsExactlyInAnyOrder(1, 2);
        try {
            members.getFirst().process().kill();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        setReplicationFailPoint("off");
        members.get(1).becomePrimary();
        assertThat(members.get(1).ids()).containsExactly(1);
    }

    private void setReplicationFailPoint(String mode) {
        for (Member secondary : members.subList(1, 3)) {
            secondary.run("{configureFailPoint: 'stopReplProducer', mode: '%s'}".formatted(mode));
        }
    }

    /** Appends documents with the given ids. The validator refuses the negative ones. */
    private static void append(SinkHarness harness, int partition, int... ids) {
        for (int id : ids) {
            harness.append(
                    partition, Math.abs(id), null, ("{\"_id\": " + id + "}").getBytes(UTF_8));
        }
    }
}
