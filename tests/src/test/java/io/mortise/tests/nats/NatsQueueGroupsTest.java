// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.nats;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** A queue group gets each message once, whatever the subjects and options of its members. */
class NatsQueueGroupsTest {
    private static final List<String> BODIES =
            IntStream.range(0, 500).mapToObj(Integer::toString).toList();

    private static EmbeddedBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = EmbeddedBroker.builder(data).plugins("storage-segment", "protocol-nats").start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void membersWithOverlappingSubjectsShareTheMessages() throws Exception {
        var workers = new ConcurrentLinkedQueue<String>();
        var auditors = new ConcurrentLinkedQueue<String>();
        List<Connection> members =
                List.of(
                        join(options(), "orders.new", "workers", workers),
                        join(options(), "orders.*", "workers", workers),
                        join(options(), "*.>", "workers", workers),
                        join(options(), "orders.*", "auditors", auditors));
        try (Connection publisher = Nats.connect(options().build())) {
            publish(publisher, "orders.new");
        }

        for (Connection member : members) {
            drain(member);
        }

        assertThat(workers).containsExactlyInAnyOrderElementsOf(BODIES);
        assertThat(auditors).containsExactlyInAnyOrderElementsOf(BODIES);
    }

    @Test
    void aMemberThatReachesItsMaximumLeavesTheRestToOtherSubjects() throws Exception {
        for (int round = 0; round < 10; round++) {
            String subject = "limited.round" + round;
            var received = new ConcurrentLinkedQueue<String>();
            Connection limited = Nats.connect(options().build());
            limited.createDispatcher(it -> received.add(new String(it.getData(), UTF_8)))
                    .subscribe(subject, "workers")
                    .unsubscribe(subject, 5);
            limited.flush(JavaService.TIMEOUT);
            Connection other = join(options(), "limited.*", "workers", received);

            publish(other, subject);
            drain(other);
            drain(limited);

            assertThat(received).containsExactlyInAnyOrderElementsOf(BODIES);
        }
    }

    @Test
    void theMessagesOfAMemberWithoutEchoGoToTheOthers() throws Exception {
        var own = new ConcurrentLinkedQueue<String>();
        var others = new ConcurrentLinkedQueue<String>();
        Connection publisher = join(options().noEcho(), "jobs", "peers", own);
        Connection other = join(options(), "jobs", "peers", others);

        publish(publisher, "jobs");
        drain(other);
        publish(publisher, "jobs");
        drain(publisher);

        assertThat(own).isEmpty();
        assertThat(others).containsExactlyInAnyOrderElementsOf(BODIES);
    }

    private static Options.Builder options() {
        return JavaService.options("nats://127.0.0.1:" + broker.port("nats"));
    }

    private static Connection join(
            Options.Builder options, String subject, String group, Collection<String> received)
            throws Exception {
        Connection member = Nats.connect(options.build());
        member.createDispatcher(it -> received.add(new String(it.getData(), UTF_8)))
                .subscribe(subject, group);
        member.flush(JavaService.TIMEOUT);
        return member;
    }

    private static void publish(Connection publisher, String subject) throws Exception {
        BODIES.forEach(body -> publisher.publish(subject, body.getBytes(UTF_8)));
        publisher.flush(JavaService.TIMEOUT);
    }

    private static void drain(Connection member) throws Exception {
        assertThat(member.drain(JavaService.TIMEOUT).get()).isTrue();
    }
}
