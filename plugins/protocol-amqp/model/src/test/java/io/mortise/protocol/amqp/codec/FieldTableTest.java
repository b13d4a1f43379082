// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;

class FieldTableTest {
    /** One field of each type that RabbitMQ knows, by hand. */
    private static final String EVERY_TYPE =
            "0174"
                    + "7401"
                    + "0162"
                    + "62FF"
                    + "0142"
                    + "42FF"
                    + "0173"
                    + "73FFFE"
                    + "0175"
                    + "75FFFE"
                    + "0149"
                    + "49FFFFFFFD"
                    + "0169"
                    + "69FFFFFFFD"
                    + "016C"
                    + "6CFFFFFFFFFFFFFFFC"
                    + "0166"
                    + "663FC00000"
                    + "0164"
                    + "643FF8000000000000"
                    + "0144"
                    + "440200000CE4"
                    + "0153"
                    + "5300000002C3A4"
                    + "0141"
                    + "4100000003567400"
                    + "0154"
                    + "540000000000000E10"
                    + "0146"
                    + "4600000003"
                    + "016156"
                    + "0156"
                    + "56"
                    + "0178"
                    + "780000000100";

    @Test
    void readsEveryTypeAndWritesTheSameBytes() {
        byte[] bytes = ByteBufUtil.decodeHexDump(EVERY_TYPE);
        ByteBuf in = Unpooled.buffer().writeInt(bytes.length).writeBytes(bytes);
        byte[] whole = ByteBufUtil.getBytes(in);
        FieldTable table = FieldTable.read(in);
        assertThat(in.isReadable()).isFalse();
        assertThat(value(table, "t")).isEqualTo(true);
        assertThat(value(table, "b")).isEqualTo(-1L);
        assertThat(value(table, "B")).isEqualTo(255L);
        assertThat(value(table, "s")).isEqualTo(-2L);
        assertThat(value(table, "u")).isEqualTo(65_534L);
        assertThat(value(table, "I")).isEqualTo(-3L);
        assertThat(value(table, "i")).isEqualTo(4_294_967_293L);
        assertThat(value(table, "l")).isEqualTo(-4L);
        assertThat(value(table, "f")).isEqualTo(1.5);
        assertThat(value(table, "d")).isEqualTo(1.5);
        assertThat(value(table, "D")).isEqualTo(new BigDecimal("33.00"));
        assertThat(value(table, "S")).isEqualTo("ä");
        assertThat(value(table, "A"))
                .isEqualTo(List.of(new FieldValue('V', null), new FieldValue('t', false)));
        assertThat(value(table, "T")).isEqualTo(Instant.ofEpochSecond(3_600));
        assertThat(((FieldTable) value(table, "F")).values()).containsOnlyKeys("a");
        assertThat(table.values()).containsKey("V");
        assertThat(value(table, "V")).isNull();
        assertThat(value(table, "x")).isEqualTo(LongString.of(new byte[1]));
        ByteBuf out = Unpooled.buffer();
        table.write(out);
        assertThat(ByteBufUtil.getBytes(out)).isEqualTo(whole);
    }

    /** py-amqp writes L for numbers beyond 32 bits, strict libraries U for 16 bits. */
    @Test
    void signedNumbersOfTheSpecificationGetRabbitMqsTypes() {
        String fields = "0161" + "%s7FFFFFFFFFFFFFFF" + "0162" + "4100000003" + "%sFFFE";
        FieldTable table = read(fields.formatted("4C", "55"));
        assertThat(value(table, "a")).isEqualTo(Long.MAX_VALUE);
        assertThat(value(table, "b")).isEqualTo(List.of(new FieldValue('s', -2L)));
        assertThat(table).isEqualTo(read(fields.formatted("6C", "73")));
        FieldTable negative = read("0161" + "4CFFFFFFFFFFFFFFFC");
        assertThat(negative.get("a")).as("py-amqp reads l as unsigned").isNotNull();
        assertThat(negative.get("a")).isEqualTo(new FieldValue('L', -4L));
    }

    @Test
    void comparesNumbersOfAnyWidth() {
        assertThat(new FieldValue('I', 5L).isEquivalentTo(new FieldValue('l', 5L))).isTrue();
        assertThat(new FieldValue('I', 5L).isEquivalentTo(new FieldValue('l', 6L))).isFalse();
        assertThat(new FieldValue('S', "5").isEquivalentTo(new FieldValue('x', "5"))).isFalse();
    }

    @Test
    void refusesWhatIsNoTable() {
        refused("00000005" + "0161"); // longer than what is there
        refused("00000003" + "01615A"); // a type that RabbitMQ does not know
        refused("00000007" + "0161" + "5300000009" + "00".repeat(20)); // goes past the table's end
        StringBuilder deep = new StringBuilder();
        for (int i = 0; i < 40; i++) {
            deep.insert(0, "0046" + String.format("%08X", deep.length() / 2));
        }
        refused(String.format("%08X", deep.length() / 2) + deep);
    }

    @Test
    void isMadeOfJavaValues() {
        FieldTable table = FieldTable.of(Map.of("a", Map.of("b", List.of(1, "c"))));
        assertThat(table.get("a")).isNotNull();
        FieldTable nested = (FieldTable) value(table, "a");
        assertThat(value(nested, "b"))
                .isEqualTo(List.of(new FieldValue('I', 1L), new FieldValue('S', "c")));
    }

    private static FieldTable read(String fields) {
        byte[] bytes = ByteBufUtil.decodeHexDump(fields);
        return FieldTable.read(Unpooled.buffer().writeInt(bytes.length).writeBytes(bytes));
    }

    private static Object value(FieldTable table, String name) {
        FieldValue value = table.get(name);
        assertThat(value).as(name).isNotNull();
        return value.value();
    }

    private static void refused(String hex) {
        ByteBuf in = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
        assertThatThrownBy(() -> FieldTable.read(in))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        e -> assertThat(e.code()).isEqualTo(ReplyCode.SYNTAX_ERROR));
    }
}
