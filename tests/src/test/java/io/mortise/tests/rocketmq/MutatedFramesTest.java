// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.EOFException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Frames with changed bytes and fields are answered or end their connection, and are never a bug.
 */
class MutatedFramesTest {
    private static final int FRAMES = Boolean.getBoolean("mortise.deep") ? 100_000 : 5_000;
    private static final int UNKNOWN_CODE = 30_000;
    private static final String FIELDS =
            "topic=t b=t a=p producerGroup=p consumerGroup=g group=g srcGroup=g destGroup=h"
                + " groupName=h e=0 queueId=0 f=0 sysFlag=5 queueOffset=0 commitOffset=0"
                + " maxMsgNums=2 subscription=TAGS='a' expressionType=SQL92 timestamp=0 offset=0"
                + " delayLevel=0 key=k maxNum=1 beginTimestamp=0 endTimestamp=9999999999999"
                + " commitOrRollback=8 commitLogOffset=4611686018427387905"
                + " recallHandle=djEgdCBtIDEgLSAx namespace=n value=v clientId=c msgId=0"
                + " readQueueNums=1 writeQueueNums=1 perm=6 i=TAGS\1a\2KEYS\1k\2"
                + " properties=TRAN_MSG\1true\2PGROUP\1p\2 invisibleTime=100 pollTime=0 initMode=0"
                + " expType=TAG exp=a";
    private static final String BODY =
            "{'topic':'t','mode':'POP','acks':[{'c':'g','t':'t','b':'Aw==','q':0,'so':0,'pt':1,'it':100}],"
                + "'clientID':'c','clientId':'c','consumerGroup':'g','groupName':'h','mqSet':[{'topic':'t','queueId':0}],'subscriptionData':{'subString':'a"
                + " > 1','expressionType':'SQL92'},'producerDataSet':[{'groupName':'p'}],'consumerDataSet':[{'groupName':'g','subscriptionDataSet':[{'topic':'t','subString':'a||b'}]}]}";
    private static final int[] CODES = {
        10, 11, 12, 14, 15, 17, 21, 29, 30, 32, 33, 34, 35, 36, 37, 38, 41, 42, 46, 100, 101, 105,
        200, 202, 203, 207, 208, 222, 300, 310, 314, 320, 325, 328, 345, 352, 361, 370, 400, 401,
                200_050, 200_051, 200_053, 200_151
    };
    private static final List<String> VALUES =
            List.of(
                    "",
                    "-1",
                    "1",
                    "2147483647",
                    "-2147483648",
                    "9223372036854775807",
                    "-9223372036854775808",
                    "1e9",
                    "%RETRY%",
                    "%DLQ%g",
                    "\0",
                    "'",
                    "x".repeat(300));

    @Test
    void noneIsABug(@TempDir Path data) throws Exception {
        long seed = Seeds.choose(getClass());
        var random = new Random(seed);
        try (EmbeddedBroker broker =
                        PassiveEntry.start(
                                RocketBroker.builder(
                                        data,
                                        "autoCreateTopicEnable: false, maxSubscriptionGroups: 50"));
                var bystander = new WireClient(broker.port("rocketmq"));
                var errors = new LoggedErrors()) {
            assertThat(bystander.call(17, FIELDS, "").getCode()).isZero();
            for (int sent = 0; sent < FRAMES; ) {
                assertThat(bystander.call(106, "", "").getCode()).isZero();
                try (var wire = new WireClient(broker.port("rocketmq"))) {
                    while (sent++ < FRAMES) {
                        wire.write(mutated(random));
                        assertThat(wire.call(UNKNOWN_CODE, "", "").getCode())
                                .isEqualTo(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
                    }
                } catch (EOFException | SocketException closed) {
                    // The frame could not be read, and neither could what follows it.
                }
            }
            assertThat(errors.messages).as("seed " + seed).isEmpty();
        }
    }

    private static byte[] mutated(Random random) {
        RemotingCommand request =
                WireClient.request(CODES[random.nextInt(CODES.length)], FIELDS, BODY);
        request.addExtField("extraInfo", "0 1 100 0");
        request.setOpaque(-1);
        request.setSerializeTypeCurrentRPC(
                random.nextBoolean() ? SerializeType.JSON : SerializeType.ROCKETMQ);
        if (random.nextBoolean()) {
            request.getExtFields()
                    .replaceAll(
                            (_, value) ->
                                    random.nextInt(8) == 0
                                            ? VALUES.get(random.nextInt(VALUES.size()))
                                            : value);
            request.getExtFields().keySet().removeIf(_ -> random.nextInt(30) == 0);
            return request.encode().array();
        }
        byte[] frame = request.encode().array();
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            frame[
                            Integer.BYTES
                                    + random.nextInt(
                                            random.nextInt(4) == 0
                                                    ? 30
                                                    : frame.length - Integer.BYTES)] =
                    (byte) random.nextInt();
        }
        int length =
                random.nextInt(8) == 0
                        ? random.nextInt(frame.length - Integer.BYTES)
                        : frame.length - Integer.BYTES;
        return ByteBuffer.wrap(Arrays.copyOf(frame, Integer.BYTES + length))
                .putInt(random.nextInt(100) == 0 ? -length : length)
                .array();
    }

    private static final class LoggedErrors extends Handler implements AutoCloseable {
        final List<String> messages = new CopyOnWriteArrayList<>();
        private final Logger root = Logger.getLogger("");

        LoggedErrors() {
            root.addHandler(this);
        }

        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().equals(Level.SEVERE)) {
                messages.add(record.getMessage() + " " + record.getThrown());
            }
        }

        @Override
        public void flush() {
            // nothing is buffered
        }

        @Override
        public void close() {
            root.removeHandler(this);
        }
    }
}
