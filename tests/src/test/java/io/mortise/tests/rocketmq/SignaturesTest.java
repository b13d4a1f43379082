// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;

import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.EOFException;
import java.nio.file.Path;

/** Signed requests, on the users and rules of every protocol. */
class SignaturesTest {
    private static final String USERS =
            """
            users:
              - {name: ann, signingSecret: ann-secret}
              - {name: bob, signingSecret: bob-secret}
              - {name: eve, signingSecret: eve-secret}
              - {name: joe, signingSecret: joe-secret}
            rules:
              - {principal: "User:ann", patternType: prefix, pattern: signs}
              - {principal: "User:ann", resource: group, patternType: prefix, pattern: signs}
              - {principal: "User:bob", resource: group, pattern: bobs}
              - {principal: "User:joe", pattern: signs3, operation: read}
              - {principal: "User:joe", resource: group, pattern: joes, operation: read}
            """;

    private static @Nullable EmbeddedBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        RocketBroker.builder(data, "", "auth-builtin")
                                .config(
                                        "security: {anonymous: false}\n"
                                                + "plugins: {protocol-rocketmq: {"
                                                + RocketBroker.QUICK
                                                + "}, "
                                                + QuickPasswords.SETTING
                                                + "}")
                                .users(UsersFile.read("users.yaml", USERS)));
    }

    @AfterAll
    static void stop() {
        broker.close();
        broker = null;
    }

    private static RemotingCommand signed(String user, int code, String fields, String body) {
        RemotingCommand request = WireClient.request(code, fields, body);
        RocketClients.signing(user, user + "-secret").doBeforeRequest("", request);
        return request;
    }

    @ParameterizedTest
    @EnumSource
    void clientsSign(Release release) throws Throwable {
        release.run("signs", RocketBroker.address(broker));
    }

    @Test
    void whoMayOnlyReadRetriesAndGivesUp() throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"));
                var joe =
                        new RocketClients(
                                RocketBroker.address(broker),
                                RocketClients.signing("joe", "joe-secret"))) {
            wire.call(signed("ann", 310, "a=p b=signs3 e=0", "poison"));
            joe.push(
                    "joes",
                    it -> {
                        it.setMaxReconsumeTimes(1);
                        it.subscribe("signs3", "*");
                        it.registerMessageListener(
                                (MessageListenerConcurrently)
                                        (_, _) -> ConsumeConcurrentlyStatus.RECONSUME_LATER);
                    });
            Await.until(
                    "dead letters",
                    () ->
                            RocketBroker.administer(broker, "GET", "/api/v1/topics", "")
                                    .contains("rocketmq.dlq.joes"));

            // As an orderly consumer gives up: by a send, in the name of the client's own producer.
            assertThat(
                            wire.call(
                                            signed(
                                                    "joe",
                                                    310,
                                                    "a=CLIENT_INNER_PRODUCER b=%RETRY%joes e=0 j=2"
                                                            + " l=1",
                                                    "x"))
                                    .getCode())
                    .isZero();
            assertThat(wire.call(signed("joe", 310, "a=joes b=signs3 e=0", "x")).getCode())
                    .isEqualTo(ResponseCode.NO_PERMISSION);
        }
    }

    @Test
    void everyRequestIsVerifiedNotOnlyTheFirst() throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(wire.call(signed("ann", 310, "a=p b=signs1 e=0", "x")).getCode()).isZero();
            RemotingCommand changed = signed("ann", 310, "a=p b=signs1 e=0", "x");
            changed.setBody("y".getBytes(UTF_8));
            assertThat(wire.call(changed).getCode()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(wire.call(310, "a=p b=signs1 e=0", "x").getCode())
                    .isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(wire.call(signed("ann", 30, "topic=signs1 queueId=0", "")).getExtFields())
                    .containsEntry("offset", "1");
        }
    }

    @Test
    void aUserGetsNothingOfAnothersTopicOrGroup() throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            RemotingCommand sent = wire.call(signed("ann", 310, "a=p b=signs2 e=0", "secret"));
            long position =
                    MessageDecoder.decodeMessageId(sent.getExtFields().get("msgId")).getOffset();
            long half =
                    MessageDecoder.decodeMessageId(
                                    wire.call(
                                                    signed(
                                                            "ann",
                                                            310,
                                                            "a=p b=signs2 e=0"
                                                                + " i=TRAN_MSG\1true\2PGROUP\1p",
                                                            "half"))
                                            .getExtFields()
                                            .get("msgId"))
                            .getOffset();
            String fields =
                    "topic=signs2 originTopic=signs2 queueId=0 queueOffset=0 maxMsgNums=1 sysFlag=0 commitOffset=0 timestamp=0 consumerGroup=bobs group=bobs delayLevel=-1 key=k maxNum=1 beginTimestamp=0 endTimestamp=1 readQueueNums=9 writeQueueNums=9 perm=6 recallHandle=x producerGroup=p commitOrRollback=8 commitLogOffset=%d offset=%d"
                            .formatted(half, position);
            for (int code :
                    new int[] {
                        10, 11, 12, 14, 15, 17, 26, 28, 29, 30, 31, 32, 33, 36, 37, 202, 204, 215,
                        222, 300, 328, 351, 370, 200_050, 200_051, 200_053
                    }) {
                assertThat(wire.call(signed("bob", code, fields, "x")).getCode())
                        .as("code " + code)
                        .isEqualTo(ResponseCode.NO_PERMISSION);
            }
            assertThat(
                            wire.call(
                                            signed(
                                                    "bob",
                                                    34,
                                                    "",
                                                    "{'clientID':'c','consumerDataSet':[{'groupName':'signs2'}]}"))
                                    .getRemark())
                    .contains("group 'signs2'");
            assertThat(new String(wire.call(signed("bob", 206, "", "")).getBody(), UTF_8))
                    .doesNotContain("signs");
            assertThat(wire.call(105, "topic=signs2", "").getBody())
                    .isEqualTo(wire.call(105, "topic=none", "").getBody());
        }
    }

    @Test
    void theConnectionsOfARemovedUserEnd() throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(wire.call(signed("eve", 206, "", "")).getCode()).isZero();
            RocketBroker.administer(broker, "DELETE", "/api/v1/users/eve", "");
            assertThatThrownBy(wire::read).isInstanceOf(EOFException.class);
        }
    }
}
