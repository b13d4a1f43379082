// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.access.Rule.Kind;
import io.mortise.tests.rocketmq.WireClient;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** RocketMQ's remoting protocol: pulls, also of retries and dead letters, and sends. */
final class RocketMqPath implements AccessPath {
    private static final String PATH = "RocketMQ";

    private final Stage stage;
    private final User user;
    private final WireClient client;

    RocketMqPath(Stage stage, User user) throws IOException {
        this.stage = stage;
        this.user = user;
        this.client = new WireClient(stage.broker().port("rocketmq"));
    }

    @Override
    public void read() throws Exception {
        Verdict group = Verdict.of(stage.model().allows(user, "read", Kind.GROUP, Topology.GROUP));
        for (String topic : Topology.TOPICS) {
            List<Message> messages = stage.topology().inTopic(topic);
            if (topic.startsWith("rocketmq.")) {
                readCopies(topic, messages, group);
            } else {
                Verdict verdict = group.and(stage.model().readTopic(user, topic));
                stage.probes()
                        .read(PATH, user, topic, messages, _ -> verdict, () -> pullAll(topic));
            }
        }
    }

    /** A pull stops at a denied message, so this pulls from the offset of each one. */
    private void readCopies(String topic, List<Message> messages, Verdict group) throws Exception {
        stage.probes()
                .read(
                        PATH,
                        user,
                        topic,
                        messages,
                        it -> group.and(stage.model().readAsGroupMember(user, it)),
                        () -> {
                            Set<String> marks = new HashSet<>();
                            for (int offset = 0; offset < messages.size(); offset++) {
                                marks.addAll(Message.marksIn(pull(topic, offset).getBody()));
                            }
                            return marks;
                        });
    }

    private Set<String> pullAll(String topic) throws Exception {
        Set<String> marks = new HashSet<>();
        for (RemotingCommand response = pull(topic, 0);
                response.getCode() == ResponseCode.SUCCESS;
                response =
                        pull(
                                topic,
                                Long.parseLong(response.getExtFields().get("nextBeginOffset")))) {
            marks.addAll(Message.marksIn(response.getBody()));
        }
        return marks;
    }

    private RemotingCommand pull(String topic, long offset) throws Exception {
        String fields =
                "consumerGroup=%s topic=%s queueId=0 queueOffset=%d maxMsgNums=32 sysFlag=4 subscription=*"
                        .formatted(Topology.GROUP, Names.rocketMqTopic(topic), offset);
        return call(RequestCode.PULL_MESSAGE, fields, "");
    }

    @Override
    public void write() throws Exception {
        for (String topic : stage.sample(Topology.WRITABLE_TOPICS)) {
            String fields = "a=producers e=0 b=" + Names.rocketMqTopic(topic);
            stage.probes()
                    .write(
                            PATH,
                            user,
                            topic,
                            topic,
                            stage.model().write(user, topic),
                            it -> send(fields, it));
        }
        for (String address : stage.sample(stage.topology().keyedTargets())) {
            Verdict verdict = stage.model().writeRecord(user, address);
            String fields =
                    "a=producers e=0 i=KEYS\u0001%s b=%s"
                            .formatted(
                                    Names.key(address), Names.rocketMqTopic(Names.topic(address)));
            stage.probes().write(PATH, user, address, address, verdict, it -> send(fields, it));
        }
    }

    private boolean send(String fields, String text) throws Exception {
        return call(RequestCode.SEND_MESSAGE_V2, fields, text).getCode() == ResponseCode.SUCCESS;
    }

    private RemotingCommand call(int code, String fields, String body) throws Exception {
        RemotingCommand response = client.call(user.account().signed(code, fields, body));
        assertThat(response.getCode())
                .as("%s: %s", fields, response.getRemark())
                .isIn(
                        ResponseCode.SUCCESS,
                        ResponseCode.PULL_NOT_FOUND,
                        ResponseCode.NO_PERMISSION);
        return response;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
