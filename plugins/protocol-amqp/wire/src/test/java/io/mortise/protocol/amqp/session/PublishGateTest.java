// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.method.ConnectionBlocked;
import io.mortise.protocol.amqp.codec.method.ConnectionUnblocked;

import org.junit.jupiter.api.Test;

class PublishGateTest {
    private final TestClient client = new TestClient("connection.blocked");
    private final PublishGate gate = client.connection().gate();

    private void publish() {
        gate.published();
        gate.readEnded();
    }

    @Test
    void whoeverPublishesIsReadOnWhileThereIsRoom() {
        publish();
        assertThat(client.isRead()).isTrue();
        assertThat(client.received()).isEmpty();
    }

    @Test
    void aBurstPausesWithoutAWordAndALongPauseIsTold() {
        client.publisher().publishable(false);
        publish();
        assertThat(client.isRead()).isFalse();
        assertThat(client.connection().isHeldBack()).isTrue();
        client.seconds(1);
        assertThat(client.received()).isEmpty();
        gate.publishable();
        assertThat(client.isRead()).isTrue();
        assertThat(client.received()).isEmpty();

        publish();
        client.seconds(5);
        assertThat(client.received()).containsExactly(new ConnectionBlocked("low on memory"));
        client.publisher().publishable(true);
        gate.publishable();
        assertThat(client.received()).containsExactly(new ConnectionUnblocked());
        assertThat(client.isRead()).isTrue();
    }

    @Test
    void aFullDiskStopsPublishersAndNobodyElse() {
        client.loop().lowOnDisk(true);
        gate.readEnded(); // an acknowledgement came
        assertThat(client.isRead()).isTrue();
        publish();
        publish();
        assertThat(client.isRead()).isFalse();
        assertThat(client.received()).containsExactly(new ConnectionBlocked("low on disk"));
        client.loop().lowOnDisk(false);
        assertThat(client.received()).containsExactly(new ConnectionUnblocked());
        assertThat(client.isRead()).isTrue();
    }

    @Test
    void bothMustHaveRoomAgain() {
        client.loop().lowOnDisk(true);
        client.publisher().publishable(false);
        publish();
        client.loop().lowOnDisk(false);
        assertThat(client.isRead()).isFalse();
        gate.publishable();
        assertThat(client.isRead()).isTrue();
        assertThat(client.received())
                .containsExactly(new ConnectionBlocked("low on disk"), new ConnectionUnblocked());
    }

    @Test
    void aClientThatDoesNotKnowTheWordIsNotTold() {
        TestClient old = new TestClient();
        old.loop().lowOnDisk(true);
        old.connection().gate().published();
        old.connection().gate().readEnded();
        assertThat(old.isRead()).isFalse();
        old.loop().lowOnDisk(false);
        assertThat(old.isRead()).isTrue();
        assertThat(old.received()).isEmpty();
    }
}
