// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Logins, rights and quotas of AMQP 1.0 clients. */
class JmsRightsTest extends TenantFixture {
    private JmsConnectionFactory factory(String options) {
        return new JmsConnectionFactory(
                "amqp://127.0.0.1:" + broker.port("amqp") + "?jms.connectTimeout=60000" + options);
    }

    private JMSContext jms(Account user, int mode, String options) {
        return factory(options).createContext(user.name(), user.secret(), mode);
    }

    private JMSContext jms(Account user) {
        return jms(user, JMSContext.AUTO_ACKNOWLEDGE, "");
    }

    @Test
    void aUserEntersOnlyItsOwnTenant() throws Exception {
        Account one = tenant("one");
        Account two = tenant("two");
        assertThatThrownBy(() -> factory("").createContext(one.name(), "wrong").start())
                .isInstanceOf(JMSSecurityRuntimeException.class);
        assertThatThrownBy(
                        () ->
                                jms(one, JMSContext.AUTO_ACKNOWLEDGE, "&amqp.vhost=vhost:two")
                                        .start())
                .hasMessageContaining("access to vhost 'two' refused");
        try (JMSContext first = jms(one);
                JMSContext second = jms(two)) {
            Queue queue = first.createQueue("jobs");
            first.createProducer().send(queue, "a");
            assertThat(second.createConsumer(queue).receiveNoWait()).isNull();
            assertThat(first.createConsumer(queue).receiveNoWait()).isNotNull();
        }
    }

    @Test
    void aUserWithoutRightsNeitherReadsNorChangesAnything() throws Exception {
        try (JMSContext owner = jms(tenant("mill"));
                JMSContext ann = jms(new Account("ann@mill", "mill").create(broker, "none"))) {
            Topic topic = owner.createTopic("plant");
            Queue queue = owner.createQueue("jms.durable..all");
            owner.createSharedDurableConsumer(topic, "all").close();
            owner.createProducer().send(topic, "kept");
            List<ThrowingCallable> attempts =
                    List.of(
                            () -> ann.createProducer().send(queue, "x"),
                            () -> ann.createProducer().send(topic, "x"),
                            () -> ann.createConsumer(queue),
                            () -> ann.createBrowser(queue).getEnumeration(),
                            () -> ann.createConsumer(topic),
                            () -> ann.createSharedDurableConsumer(topic, "all", "n = 1"),
                            () -> ann.unsubscribe("all"),
                            ann::createTemporaryQueue,
                            ann::createTemporaryTopic);
            assertThat(attempts)
                    .allSatisfy(
                            it ->
                                    assertThatThrownBy(it)
                                            .hasMessageContaining("amqp:unauthorized-access"));
            command(0, "acl add --tenant mill --user ann@mill --operation read --resource all *");
            assertThatThrownBy(() -> ann.unsubscribe("all"))
                    .hasMessageContaining("configure access");
            assertThat(
                            owner.createSharedDurableConsumer(topic, "all")
                                    .receiveBodyNoWait(String.class))
                    .isEqualTo("kept");
        }
    }

    @Test
    void aDeniedTopicEndsItsSubscriberAndFailsAnOpenTransaction() throws Exception {
        try (JMSContext owner = jms(tenant("yard"));
                JMSContext ann =
                        jms(
                                new Account("ann@yard", "yard").create(broker, "operator"),
                                JMSContext.SESSION_TRANSACTED,
                                "&jms.forceSyncSend=true");
                JMSContext reader = ann.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            Topic topic = owner.createTopic("secret");
            JMSConsumer subscriber = reader.createSharedDurableConsumer(topic, "watch");
            JMSConsumer wide = reader.createConsumer(reader.createTopic("#"));
            ann.createProducer().send(topic, "uncommitted");
            command(0, "acl add --deny --tenant yard --user ann@yard --resource topic secret");
            owner.createProducer().send(topic, "kept");
            assertThatThrownBy(ann::commit)
                    .hasCauseInstanceOf(TransactionRolledBackException.class);
            assertThatThrownBy(() -> subscriber.receive(60_000))
                    .hasStackTraceContaining("amqp:unauthorized-access");
            assertThat(wide.receiveNoWait()).isNull();
            JMSConsumer other = owner.createSharedDurableConsumer(topic, "watch");
            assertThat(other.receiveBodyNoWait(String.class)).isEqualTo("kept");
            assertThat(other.receiveNoWait()).isNull();
        }
    }

    @Test
    void aSubscriberDoesNotReadQueuesThroughTheirTopic() throws Exception {
        Account boss = tenant("mint");
        Account bob = new Account("bob@mint", "mint").create(broker, "none");
        String rule = "acl add --tenant mint --user bob@mint ";
        command(0, rule + "--resource exchange --operation read amq.topic");
        command(0, rule + "--resource queue --type prefix jms.");
        try (JMSContext owner = jms(boss);
                JMSContext reader = jms(bob)) {
            Topic tap = owner.createTopic("amq%2Edefault.#");
            owner.createSharedDurableConsumer(tap, "all").close();
            owner.createProducer().send(owner.createQueue("payroll"), "secret");
            Queue subscription = reader.createQueue("jms.durable..all");

            List<ThrowingCallable> attempts =
                    List.of(
                            () -> reader.createConsumer(tap),
                            () ->
                                    reader.createConsumer(
                                            reader.createTopic("amq%2Eexchange%2Ehr.#")),
                            () -> reader.createSharedDurableConsumer(tap, "all"));
            assertThat(attempts)
                    .allSatisfy(
                            it ->
                                    assertThatThrownBy(it)
                                            .hasMessageContaining("amqp:unauthorized-access"));
            assertThat(reader.createBrowser(subscription).getEnumeration().hasMoreElements())
                    .isFalse();
            try (JMSConsumer consumer = reader.createConsumer(subscription)) {
                assertThat(consumer.receiveNoWait()).isNull();
            }
            assertThat(
                            owner.createSharedDurableConsumer(tap, "all")
                                    .receiveBodyNoWait(String.class))
                    .isEqualTo("secret");
        }
    }

    @Test
    void delayedMessagesOfATransactionCountAsStoredBytes() {
        var tenant = LimitedTenant.create(broker, "dock");
        try (JMSContext jms =
                jms(tenant.account(), JMSContext.SESSION_TRANSACTED, "&jms.forceSyncSend=true")) {
            Queue queue = jms.createQueue("later");
            var delaying = jms.createProducer().setDeliveryDelay(3_600_000);
            delaying.send(queue, "accepted");
            jms.commit();

            tenant.fill(broker);

            assertThatThrownBy(() -> delaying.send(queue, "refused"))
                    .hasMessageContaining("amqp:resource-limit-exceeded");
        }
    }

    @Test
    void otherDelayedMessagesCountAsDelayedBytes() {
        var tenant = LimitedTenant.create(broker, "pier");
        tenant.limit(broker, "delayed.bytes", 1);
        try (JMSContext jms = jms(tenant.account())) {
            Queue queue = jms.createQueue("later");
            var delaying = jms.createProducer().setDeliveryDelay(3_600_000);
            delaying.send(queue, "accepted");

            assertThatThrownBy(() -> delaying.send(queue, "refused"))
                    .hasMessageContaining("amqp:resource-limit-exceeded");
        }
    }

    @Test
    void theDenialOfAQueueCoversItsParkedLetters() throws Exception {
        Account account = tenant("bank");
        Account eve = new Account("eve@bank", "bank").create(broker, "operator");
        command(0, "acl add --tenant bank --user eve@bank --deny --resource queue pay");
        try (JMSContext owner = jms(account);
                JMSContext reader = jms(eve);
                var amqp = account.amqp(broker)) {
            owner.createProducer().send(owner.createQueue("pay"), "salary");
            var channel = amqp.createChannel();
            channel.basicReject(
                    channel.basicGet("pay", false).getEnvelope().getDeliveryTag(), false);
            Queue parked = owner.createQueue("pay.DLQ");
            try (JMSContext peek = jms(account, JMSContext.SESSION_TRANSACTED, "")) {
                assertThat(peek.createConsumer(parked).receive(60_000)).isNotNull();
            }
            owner.createProducer().send(parked, "other");

            var consumer = reader.createConsumer(parked);

            assertThat(consumer.receiveBody(String.class, 60_000)).isEqualTo("other");
            assertThat(consumer.receiveNoWait()).isNull();
            assertThat(owner.createConsumer(parked).receiveBody(String.class, 60_000))
                    .isEqualTo("salary");
        }
    }
}
