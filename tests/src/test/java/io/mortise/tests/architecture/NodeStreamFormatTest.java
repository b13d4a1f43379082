// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes of two releases talk during an upgrade, so the frames of their stream must keep their codes
 * and bytes. Each stored body is read, compared with its values, and written again.
 */
final class NodeStreamFormatTest {
    private static final String LIST = "tests/src/test/resources/node-stream.txt";
    private static final String KERNEL = "io.mortise.kernel.";
    private static final Pattern BODY =
            Pattern.compile("(?m)^body (\\S+) (\\S+)\\R^bytes(.*)\\R^values (.*)$");

    private record Stored(String type, String code, String bytes, String values) {}

    private static String list() throws IOException {
        return Files.readString(SourceTree.ROOT.resolve(LIST));
    }

    private static List<Stored> bodies() throws IOException {
        return BODY.matcher(list())
                .results()
                .map(
                        it ->
                                new Stored(
                                        KERNEL + it.group(1),
                                        it.group(2),
                                        it.group(3).replace(" ", ""),
                                        it.group(4)))
                .toList();
    }

    @Test
    void everyKindKeepsItsCode() throws IOException {
        assertThat(List.of(Op.values()))
                .map(it -> "kind " + it.code() + " " + it)
                .containsExactlyInAnyOrderElementsOf(
                        list().lines().filter(it -> it.startsWith("kind ")).toList());
    }

    @Test
    void everyBodyKeepsItsBytes() throws Exception {
        var softly = new SoftAssertions();
        for (Stored stored : bodies()) {
            Body body =
                    read(
                            Class.forName(stored.type),
                            Unpooled.wrappedBuffer(HexFormat.of().parseHex(stored.bytes)));
            String code =
                    body instanceof Request request ? Integer.toString(request.op().code()) : "-";

            softly.assertThat(
                            new Stored(
                                    body.getClass().getName(),
                                    code,
                                    ByteBufUtil.hexDump(body.encode()),
                                    describe(body)))
                    .isEqualTo(stored);
        }
        softly.assertAll();
    }

    @Test
    void everyBodyAndEveryKindOfRequestIsStored() throws Exception {
        Set<String> types = new TreeSet<>();
        for (Map.Entry<String, String> file : SourceTree.read(Set.of(".java")).entrySet()) {
            if (file.getKey().matches("(kernel|modules)/.*/src/main/.*")
                    && file.getValue().contains("void write(ByteBuf out)")) {
                Class<?> outer =
                        Class.forName(
                                file.getKey()
                                        .replaceAll(".*/src/main/java/|\\.java", "")
                                        .replace('/', '.'));
                Stream.of(outer.getNestMembers())
                        .filter(
                                it ->
                                        it.isRecord()
                                                && Body.class.isAssignableFrom(it)
                                                && it != Encoded.class)
                        .forEach(it -> types.add(it.getName()));
            }
        }
        Set<String> codes = new TreeSet<>(bodies().stream().map(Stored::code).toList());
        Stream.concat(
                        Stream.of(Op.RESPONSE, Op.REFUSAL),
                        Stream.of(Signal.values()).map(Signal::op))
                .forEach(it -> codes.add(Integer.toString(it.code())));

        assertThat(bodies()).map(Stored::type).hasSameElementsAs(types);
        assertThat(Op.values()).allMatch(it -> codes.contains(Integer.toString(it.code())));
    }

    /** The method is in the record, or in its interface if a response has several forms. */
    private static Body read(Class<?> type, ByteBuf in) throws ReflectiveOperationException {
        Method read =
                Stream.concat(Stream.of(type), Stream.of(type.getInterfaces()))
                        .flatMap(it -> Stream.of(it.getDeclaredMethods()))
                        .filter(it -> it.getName().equals("read"))
                        .findFirst()
                        .orElseThrow();
        read.setAccessible(true);
        return (Body) read.invoke(null, in);
    }

    private static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> "'" + new String(bytes, UTF_8) + "'";
            case long[] numbers -> Arrays.toString(numbers);
            case ByteBuf bytes -> describe(ByteBufUtil.getBytes(bytes));
            case PartitionKey key ->
                    key.topic().uuid().getMostSignificantBits()
                            + "."
                            + key.topic().uuid().getLeastSignificantBits()
                            + "-"
                            + key.index();
            case Collection<?> items ->
                    items.stream()
                            .map(NodeStreamFormatTest::describe)
                            .collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map -> describe(map.values());
            case Enum<?> constant -> constant.name();
            case Address _, AddressFilter _, TenantId _ -> value.toString();
            // A stored session has the format of the session log, which has its own tests.
            case Object other when other.getClass().getSimpleName().equals("StoredSession") ->
                    "session";
            default ->
                    value.getClass().getName().startsWith("io.mortise.")
                            ? describeFields(value)
                            : value.toString();
        };
    }

    private static String describeFields(Object value) {
        return Stream.of(value.getClass().getDeclaredFields())
                .filter(it -> !Modifier.isStatic(it.getModifiers()))
                .map(it -> it.getName() + "=" + describe(get(it, value)))
                .collect(Collectors.joining(" ", "(", ")"));
    }

    private static @Nullable Object get(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
