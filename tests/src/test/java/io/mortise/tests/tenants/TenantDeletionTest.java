// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Deleting tenants and virtual hosts, and reusing their names. */
class TenantDeletionTest extends TenantFixture {
    @Test
    void onlyAnEmptyTenantIsDeleted() throws Exception {
        command(0, "tenant create shop");
        Account ann = new Account("ann@shop", "shop").create(broker, "administrator");
        ann.mqtt(broker, "pump").close();
        try (Connection connection = ann.amqp(broker)) {
            connection.createChannel().exchangeDeclare("events", "fanout", true);
        }
        command(0, "topic create orders --tenant shop");

        assertThat(command(0, "tenant describe shop"))
                .containsPattern("isolated +yes")
                .containsPattern("users +1");
        assertThat(call(ann, 200, "GET", "/tenants/shop", "")).contains("\"sessions\":1");
        assertThat(command(1, "tenant delete shop"))
                .contains("topics: 1", "users: 1", "rules: ", "sessions: 1", "exchanges: 1");
        Account root = new Account("root1", "default").create(broker, "administrator");
        assertThat(call(root, 400, "DELETE", "/api/vhosts/shop", ""))
                .contains("mortise tenant delete");

        call(ann, 200, "DELETE", "/topics/orders", "");
        call(ann, 200, "DELETE", "/sessions/pump", "");
        call(ann, 204, "DELETE", "/api/exchanges/shop/events", "");
        command(0, "user role ann@shop none --tenant shop");
        command(0, "user delete ann@shop --tenant shop");
        assertThat(command(0, "tenant delete shop")).contains("is deleted");
        assertThat(command(1, "tenant describe shop")).contains("there is no tenant 'shop'");
        assertThat(command(1, "tenant delete shop")).contains("there is no tenant 'shop'");
    }

    @Test
    void aNewTenantInheritsNothingFromADeletedOneOfItsName() throws Exception {
        Account root = new Account("root4", "default").create(broker, "administrator");
        Account boss = tenant("farm");
        String bridge = "$SYS/broker/connection/barn/state";
        try (Device device = boss.mqtt(broker, "gate")) {
            retain(device, "config/door", "old");
            retain(device, "config/window", "old");
            retain(device, bridge, "old");
        }
        try (Connection connection = boss.amqp(broker)) {
            connection.createChannel().exchangeBind("amq.fanout", "amq.direct", "key");
        }
        String permission = "{'exchange': 'amq.direct', 'write': '', 'read': ''}";
        call(root, 201, "PUT", "/api/topic-permissions/farm/root4", permission);
        assertThat(rocketMq(boss, RequestCode.PUT_KV_CONFIG, "namespace=n key=k value=v"))
                .isEqualTo(ResponseCode.SUCCESS);
        Map<String, Object> transactional = boss.kafka(broker, "PLAIN");
        transactional.put("transactional.id", "harvest");
        try (var producer =
                new KafkaProducer<>(
                        transactional, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
        }
        call(boss, 200, "DELETE", "/sessions/gate", "");
        call(boss, 200, "DELETE", "/topics/config", "");
        command(0, "user role boss@farm none --tenant farm");
        command(0, "user delete boss@farm --tenant farm");

        assertThat(command(1, "tenant delete farm"))
                .contains("retained messages: 'config/", "--force");
        assertThat(command(0, "tenant delete farm --dry-run")).contains("nothing is changed");
        command(0, "tenant delete farm --force");
        tenant("farm");

        try (Device device = boss.mqtt(broker, "gate")) {
            retain(device, "config/door", "new");
            device.subscribe("#").subscribe(bridge).publish("config/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("new", "end");
        }
        assertThat(call(root, 200, "GET", "/api/bindings/farm", "")).isEqualTo("[]");
        assertThat(call(root, 200, "GET", "/api/topic-permissions", "")).doesNotContain("farm");
        assertThat(rocketMq(boss, RequestCode.GET_KV_CONFIG, "namespace=n key=k"))
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        try (Admin admin = Admin.create(boss.kafka(broker, "PLAIN"))) {
            assertThat(admin.listTransactions().all().get()).isEmpty();
        }
    }

    private static void retain(Device device, String topic, String text) {
        device.client()
                .publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(text.getBytes(UTF_8))
                .send();
    }

    private int rocketMq(Account account, int code, String fields) throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            return wire.call(account.signed(code, fields, "")).getCode();
        }
    }

    @Test
    void aDeletedVirtualHostLeavesNoRetainedMessages() throws Exception {
        Account root = new Account("root6", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/barn", "");
        Account ann = new Account("ann@barn", "barn").create(broker, "operator");
        try (Device device = ann.mqtt(broker, "gate")) {
            retain(device, "config/door", "old");
        }

        call(root, 204, "DELETE", "/api/vhosts/barn", "");
        call(root, 201, "PUT", "/api/vhosts/barn", "");

        Account bob = new Account("bob@barn", "barn").create(broker, "operator");
        try (Device device = bob.mqtt(broker, "lamp")) {
            retain(device, "config/window", "new");
            device.subscribe("#").publish("config/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("new", "end");
        }
    }

    @Test
    void aDeletedVirtualHostLeavesNoSessionsGroupsOrSettings() throws Exception {
        Account root = new Account("root7", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/shed", "");
        Account ann = new Account("ann@shed", "shed").create(broker, "administrator");
        command(0, "topic create tools --tenant shed");
        ann.mqtt(broker, "asleep").subscribe("tools/#").subscribe("$share/g/tools/#").close();
        assertThat(rocketMq(ann, RequestCode.PUT_KV_CONFIG, "namespace=n key=k value=v")).isZero();
        rocketMq(
                ann,
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup=pullers topic=tools queueId=0 commitOffset=0");
        try (Admin admin = Admin.create(ann.kafka(broker, "PLAIN"));
                Device online = ann.mqtt(broker, "online")) {
            var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "saw"));
            var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(rate))))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets(
                            "fetchers",
                            Map.of(new TopicPartition("tools", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            assertThat(call(ann, 200, "GET", "/tenants/shed", ""))
                    .contains("\"sessions\":2", "\"groups\":2");

            call(root, 204, "DELETE", "/api/vhosts/shed", "");
            call(root, 201, "PUT", "/api/vhosts/shed", "");

            assertThat(call(ann, 200, "GET", "/tenants/shed", ""))
                    .contains("\"sessions\":0", "\"groups\":0", "\"queues\":0");
            Await.until("the end of the connection", () -> !online.isConnected());
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
                    .isEmpty();
        }
        assertThat(rocketMq(ann, RequestCode.GET_KV_CONFIG, "namespace=n key=k"))
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }
}
