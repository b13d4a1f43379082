// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.Code;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.tests.rocketmq.RocketClients;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.rocketmq.grpc.RawClient;

import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** The messages of a denied topic among the dead letters of a RocketMQ group. */
@Tag("system")
class DeniedTopicsInRocketMqTest extends DenialFixture {
    /** Has the group "team" give up on a message of "news", and then on one of "payroll". */
    @SuppressWarnings("deprecation") // the producer is the way to the client API
    private void deadLetter(Account boss) throws Exception {
        try (RocketClients clients = boss.rocketMq(broker)) {
            var producer = clients.producer();
            var api = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
            String address = "127.0.0.1:" + broker.port("rocketmq");
            for (String topic : List.of("news", "payroll")) {
                command(0, "topic create " + topic + " --partitions 1 --tenant " + boss.tenant());
                var message = RocketClients.message(topic, "text of " + topic);
                message.setKeys("key");
                String id = producer.send(message).getOffsetMsgId();
                MessageExt stored = producer.viewMessage(topic, id);
                api.consumerSendMessageBack(
                        address, stored.getBrokerName(), stored, "team", -1, 30_000, 0);
            }
        }
    }

    private static String body(RemotingCommand response) {
        return response.getBody() == null ? "" : new String(response.getBody(), UTF_8);
    }

    @Test
    void aRocketMqGroupKeepsTheDeadLettersOfADeniedTopicForOtherMembers() throws Exception {
        Account boss = tenant("crew");
        Account bob = new Account("bob@crew", "crew").create(broker, "operator");
        command(0, "acl add --deny --tenant crew --user bob@crew --operation read payroll");
        deadLetter(boss);
        String fields =
                "consumerGroup=team topic=%DLQ%team queueId=0 maxMsgNums=9 initMode=0 sysFlag=4"
                        + " invisibleTime=600000 subscription=* commitOffset=0 subVersion=0"
                        + " pollTime=30000 suspendTimeoutMillis=0 key=key maxNum=9 beginTimestamp=0"
                        + " endTimestamp="
                        + Long.MAX_VALUE
                        + " queueOffset=";
        try (var reader = new WireClient(broker.port("rocketmq"));
                var other = new WireClient(broker.port("rocketmq"))) {
            for (int code :
                    List.of(
                            RequestCode.PULL_MESSAGE,
                            RequestCode.POP_MESSAGE,
                            RequestCode.QUERY_MESSAGE)) {
                assertThat(body(reader.call(bob.signed(code, fields + 0, ""))))
                        .contains("text of news")
                        .doesNotContain("text of payroll");
            }
            for (int code : List.of(RequestCode.PULL_MESSAGE, RequestCode.POP_MESSAGE)) {
                assertThat(reader.call(bob.signed(code, fields + 1, "")).getCode())
                        .isEqualTo(ResponseCode.NO_PERMISSION);
                assertThat(body(other.call(boss.signed(code, fields + 1, ""))))
                        .contains("text of payroll");
            }
            byte[] letter =
                    other.call(boss.signed(RequestCode.PULL_MESSAGE, fields + 1, "")).getBody();
            long position = MessageDecoder.decode(ByteBuffer.wrap(letter)).getCommitLogOffset();
            String lookup =
                    "topic=%DLQ%team originTopic=%DLQ%team group=own delayLevel=-1 offset="
                            + position;
            for (int code :
                    List.of(RequestCode.VIEW_MESSAGE_BY_ID, RequestCode.CONSUMER_SEND_MSG_BACK)) {
                assertThat(reader.call(bob.signed(code, lookup, "")).getCode())
                        .isEqualTo(ResponseCode.NO_PERMISSION);
            }
        }
        try (RawClient client = bob.grpc(broker)) {
            assertThat(client.pullStatus("team", "%DLQ%team", 0)).isEqualTo(Code.OK);
            assertThat(client.pullStatus("team", "%DLQ%team", 1)).isEqualTo(Code.FORBIDDEN);
        }
    }

    @Test
    void otherProtocolsNeedARuleThatNamesTheTopicOfARocketMqGroup() throws Exception {
        Account boss = tenant("band");
        Account bob = new Account("bob@band", "band").create(broker, "operator");
        command(0, "acl add --deny --tenant band --user bob@band --operation read payroll");
        String topic = "rocketmq.dlq.team";
        try (Connection reader = bob.amqp(broker)) {
            deadLetter(boss);
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
            Channel channel = reader.createChannel();
            channel.queueDeclare("tap", true, false, false, Map.of());
            String key = "rocketmq%2Edlq%2Eteam.#";
            assertThatThrownBy(() -> channel.queueBind("tap", "amq.topic", key))
                    .cause()
                    .hasMessageContaining("reply-code=403");

            command(0, "acl add --tenant band --user bob@band --operation read " + topic);
            assertThat(fetchFirst(bob, topic)).isEqualTo("text of news");
            reader.createChannel().queueBind("tap", "amq.topic", key);
        }
    }
}
