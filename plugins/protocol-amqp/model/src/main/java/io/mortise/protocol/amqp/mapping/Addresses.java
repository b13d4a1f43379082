// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.mapping.SharedLevels;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Maps exchanges and routing keys to broker addresses. An address is the exchange's prefix followed
 * by the words of the routing key as levels:
 *
 * <ul>
 *   <li>{@code amq.topic} shares its addresses with MQTT: {@code a.b.c} is {@code a/b/c} ({@link
 *       SharedLevels}).
 *   <li>The default exchange uses the topic {@code amq.default}, with the queue's name as key.
 *   <li>A durable exchange has its own topic, {@code amq.exchange.<name>}.
 *   <li>A stream queue has its own topic, {@code amq.queue.<name>}, for all its messages.
 *   <li>All other exchanges share {@code amq.transient}, with the exchange's name as first level.
 * </ul>
 *
 * Characters that are invalid in an address are escaped as {@code %} and two hex digits per byte.
 */
public final class Addresses {
    /** The topic of the default exchange. */
    public static final String DEFAULT_TOPIC = "amq.default";

    /** The topic of all exchanges that have none of their own. */
    public static final String TRANSIENT_TOPIC = "amq.transient";

    /**
     * The address of the messages that wait for a delayed exchange behind another exchange. It is
     * in the topic of copies, which denials protect. It has three levels, so that no queue reads
     * it.
     */
    public static final Address DEFERRED = Address.of(DEFAULT_TOPIC + "/amq.delayed/messages");

    static final String EXCHANGE_PREFIX = "amq.exchange.";
    private static final String STREAM_PREFIX = "amq.queue.";
    private static final String CATCH_ALL_TOPIC = "mqtt";
    private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.\\.?$)[a-zA-Z0-9._-]+");

    private static final int MAX_LEVELS = 190;
    private static final int MAX_NAME_CHARACTERS = 249;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private Addresses() {}

    /** Returns the address that only this queue reads. */
    public static Address ofQueue(String queue) {
        return Address.of(DEFAULT_TOPIC + "/" + escape(queue));
    }

    /** Returns the filter with which a queue reads {@link #ofQueue}. */
    public static AddressFilter filterOfQueue(String queue) {
        return new AddressFilter(DEFAULT_TOPIC + "/" + escape(queue));
    }

    /** Returns the filter for all messages of an exchange other than {@code amq.topic}. */
    public static AddressFilter filterOfExchange(Exchange exchange) {
        return new AddressFilter(String.join("/", levels(exchange)) + "/#");
    }

    /** The topic of a queue of type stream. */
    public static String topicOfStream(String queue) {
        return topicName(STREAM_PREFIX, queue);
    }

    /** Returns the address of a stream queue's messages. */
    public static Address ofStream(String queue) {
        return Address.of(topicOfStream(queue));
    }

    /**
     * Returns the address of a message to an exchange, or null if it would be empty, too deep or
     * too long.
     */
    public static @Nullable Address of(Exchange exchange, String routingKey) {
        if (exchange.name().equals(Exchange.DEFAULT)) {
            return isTooLong(DEFAULT_TOPIC + "/" + escape(routingKey)) ? null : ofQueue(routingKey);
        }
        List<String> levels = levels(exchange);
        boolean shared = levels.isEmpty();
        for (String word : Words.of(routingKey)) {
            levels.add(shared ? SharedLevels.level(word, levels.isEmpty()) : escape(word));
        }
        String address = String.join("/", levels);
        return levels.size() > MAX_LEVELS || address.isEmpty() || isTooLong(address)
                ? null
                : Address.of(address);
    }

    private static boolean isTooLong(String address) {
        return address.length() > Address.MAX_BYTES / 3
                && address.getBytes(StandardCharsets.UTF_8).length > Address.MAX_BYTES;
    }

    /**
     * Returns the address filter that is equivalent to a binding up to its first {@code #}.
     *
     * @param routingKey of a binding that is a {@linkplain Binding#isFilter filter} or a
     *     {@linkplain Binding#isPattern pattern}
     */
    public static AddressFilter filter(Exchange exchange, String routingKey) {
        List<String> levels = filterLevels(exchange, routingKey);
        int end = levels.contains("#") ? levels.indexOf("#") + 1 : levels.size();
        return new AddressFilter(String.join("/", levels.subList(0, end)));
    }

    /**
     * Returns the selector that narrows the {@link #filter} of a {@linkplain Binding#isPattern
     * pattern} to its addresses.
     */
    public static String selector(Exchange exchange, String routingKey) {
        List<String> levels = filterLevels(exchange, routingKey);
        var conditions = new StringJoiner(" AND ");
        for (String prefix : Binding.UNSHARED_PREFIXES) {
            conditions.add("\"m.address\" NOT LIKE '" + prefix + "%'");
        }
        if (levels.subList(0, levels.size() - 1).contains("#")) {
            conditions.add(
                    "\"m.address\" MATCHES '" + String.join("/", levels).replace("'", "''") + "'");
        }
        return conditions.toString();
    }

    private static List<String> filterLevels(Exchange exchange, String routingKey) {
        List<String> levels = levels(exchange);
        boolean shared = levels.isEmpty();
        if (exchange.matching() == ExchangeType.FANOUT) {
            levels.add("#");
            return levels;
        }
        boolean pattern = exchange.matching() == ExchangeType.TOPIC;
        for (String word : Words.of(routingKey)) {
            if (pattern && word.equals("*")) {
                levels.add("+");
            } else if (pattern && word.equals("#")) {
                levels.add("#");
            } else {
                levels.add(shared ? SharedLevels.level(word, levels.isEmpty()) : escape(word));
            }
        }
        return levels;
    }

    /** Returns the text of the address that words have in {@code amq.topic}. It may be invalid. */
    public static String shared(List<String> words) {
        var address = new StringJoiner("/");
        for (int i = 0; i < words.size(); i++) {
            address.add(SharedLevels.level(words.get(i), i == 0));
        }
        return address.toString();
    }

    /** Returns the topic of a shared address: its first level if that is a valid topic name. */
    public static String topicOfShared(String address) {
        String first = address.split("/", 2)[0];
        return first.length() <= MAX_NAME_CHARACTERS && TOPIC_NAME.matcher(first).matches()
                ? first
                : CATCH_ALL_TOPIC;
    }

    /** Returns the routing key that an address has in {@code amq.topic}. */
    public static String sharedKey(String address) {
        return sharedWords(address.split("/", -1));
    }

    /** Returns the topic of an exchange's messages, or null for amq.topic, which has many. */
    public static @Nullable String topic(Exchange exchange) {
        List<String> levels = levels(exchange);
        return levels.isEmpty() ? null : levels.get(0);
    }

    /**
     * Returns the exchange, routing key and binding key of a topic's messages. A key is empty if
     * the topic does not determine it. The map is empty for the topic that transient exchanges
     * share.
     *
     * @param isExchange tests whether an exchange with a name exists
     */
    public static Map<String, String> names(String topic, Predicate<String> isExchange) {
        if (topic.equals(TRANSIENT_TOPIC)) {
            return Map.of();
        }
        Origin origin =
                isOfSystemExchange(topic, isExchange) ? new Origin(topic, "") : origin(topic);
        boolean shared = origin.exchange().equals(Exchange.AMQ_TOPIC);
        return Map.of(
                "exchange",
                origin.exchange(),
                "routingKey",
                origin.routingKey(),
                "bindingKey",
                shared ? origin.routingKey() + ".#" : "");
    }

    private static boolean isOfSystemExchange(String topic, Predicate<String> isExchange) {
        return topic.startsWith("amq.")
                && !topic.equals(Exchange.AMQ_TOPIC)
                && isExchange.test(topic);
    }

    /**
     * Returns the exchange and routing key whose messages are stored at an address, or null if the
     * address belongs to {@code amq.topic}. For a queue or a stream, these are the default exchange
     * and its name.
     *
     * @param isExchange tests whether an exchange with a name exists
     */
    public static @Nullable Origin owner(String address, Predicate<String> isExchange) {
        String[] levels = address.split("/", -1);
        Origin origin =
                isOfSystemExchange(levels[0], isExchange)
                        ? new Origin(levels[0], words(levels, 1))
                        : origin(address);
        return origin.exchange().equals(Exchange.AMQ_TOPIC) ? null : origin;
    }

    /**
     * Returns true for the topics that begin with {@code amq.} and belong to no queue or stream.
     */
    public static boolean isTopicOfExchanges(String topic) {
        return topic.startsWith("amq.")
                && !topic.equals(DEFAULT_TOPIC)
                && !topic.startsWith(STREAM_PREFIX);
    }

    /** Returns true for the topic of a stream. */
    public static boolean isTopicOfStream(String topic) {
        return topic.startsWith(STREAM_PREFIX);
    }

    /** Returns the name of the durable exchange that a topic is named after, or null. */
    public static @Nullable String exchangeOfTopic(String topic) {
        return topic.startsWith(EXCHANGE_PREFIX) ? origin(topic).exchange() : null;
    }

    /** Exchange and routing key of a message that another protocol published. */
    static Origin origin(String address) {
        String[] levels = address.split("/", -1);
        String topic = levels[0];
        if (topic.equals(DEFAULT_TOPIC)) {
            return new Origin(Exchange.DEFAULT, words(levels, 1));
        } else if (topic.equals(TRANSIENT_TOPIC) && levels.length > 1) {
            return new Origin(unescape(levels[1], '%'), words(levels, 2));
        } else if (topic.startsWith(EXCHANGE_PREFIX)) {
            String name = unescape(topic.substring(EXCHANGE_PREFIX.length()), '_');
            return new Origin(name, words(levels, 1));
        } else if (topic.startsWith(STREAM_PREFIX)) {
            return new Origin(
                    Exchange.DEFAULT, unescape(topic.substring(STREAM_PREFIX.length()), '_'));
        }
        return new Origin(Exchange.AMQ_TOPIC, sharedWords(levels));
    }

    /**
     * The exchange and routing key of a message.
     *
     * @param exchange the exchange that it was published to
     */
    public record Origin(String exchange, String routingKey) {}

    private static List<String> levels(Exchange exchange) {
        List<String> levels = new ArrayList<>();
        String name = exchange.name();
        if (name.equals(Exchange.AMQ_TOPIC)) {
            return levels;
        } else if (name.equals(Exchange.DEFAULT)) {
            levels.add(DEFAULT_TOPIC);
        } else if (exchange.durable() && topicName(name).length() <= MAX_NAME_CHARACTERS) {
            levels.add(topicName(name));
        } else {
            levels.add(TRANSIENT_TOPIC);
            levels.add(escape(name));
        }
        return levels;
    }

    private static String topicName(String exchange) {
        return exchange.startsWith("amq.") ? exchange : topicName(EXCHANGE_PREFIX, exchange);
    }

    /**
     * Returns a valid Kafka topic name. Other characters become {@code _} and two hex digits per
     * byte.
     */
    private static String topicName(String prefix, String text) {
        StringBuilder name = new StringBuilder(prefix);
        text.codePoints()
                .forEach(
                        point -> {
                            boolean plain =
                                    point >= 'a' && point <= 'z'
                                            || point >= 'A' && point <= 'Z'
                                            || point >= '0' && point <= '9'
                                            || point == '-'
                                            || point == '.';
                            if (plain) {
                                name.append((char) point);
                            } else {
                                escape(Character.toString(point), '_', name);
                            }
                        });
        return name.toString();
    }

    private static String sharedWords(String[] levels) {
        List<String> words = new ArrayList<>();
        for (String level : levels) {
            words.add(SharedLevels.word(level, words.isEmpty()));
        }
        return String.join(".", words);
    }

    private static String words(String[] levels, int from) {
        List<String> words = new ArrayList<>();
        for (int i = from; i < levels.length; i++) {
            words.add(unescape(levels[i], '%'));
        }
        return String.join(".", words);
    }

    /** Escapes a word reversibly as a level of an AMQP-only address. */
    private static String escape(String word) {
        int plain = 0;
        while (plain < word.length() && isPlain(word.charAt(plain))) {
            plain++;
        }
        if (plain == word.length()) {
            return word;
        }
        StringBuilder escaped = new StringBuilder(word.length() + 8).append(word, 0, plain);
        word.substring(plain)
                .codePoints()
                .forEach(
                        point -> {
                            if (point < 0x10000 && isPlain((char) point)) {
                                escaped.append((char) point);
                            } else {
                                escape(Character.toString(point), '%', escaped);
                            }
                        });
        return escaped.toString();
    }

    private static void escape(String character, char mark, StringBuilder escaped) {
        for (byte b : character.getBytes(StandardCharsets.UTF_8)) {
            escaped.append(mark).append(HEX.toHexDigits(b));
        }
    }

    /**
     * Returns true if every protocol allows the character in an address. Surrogates are escaped.
     */
    private static boolean isPlain(char c) {
        if (c < 0x7F) {
            boolean special = c == '/' || c == '+' || c == '#' || c == '%';
            return c >= 0x20 && !special;
        }
        return c > 0x9F && !Character.isSurrogate(c) && (c < 0xFDD0 || c > 0xFDEF) && c < 0xFFFE;
    }

    private static String unescape(String text, char mark) {
        if (text.indexOf(mark) < 0) {
            return text;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            boolean escaped =
                    bytes[i] == mark
                            && i + 2 < bytes.length
                            && HexFormat.isHexDigit(bytes[i + 1])
                            && HexFormat.isHexDigit(bytes[i + 2]);
            if (escaped) {
                int high = HexFormat.fromHexDigit(bytes[i + 1]);
                out.write(high << 4 | HexFormat.fromHexDigit(bytes[i + 2]));
                i += 2;
            } else {
                out.write(bytes[i]);
            }
        }
        return out.toString(StandardCharsets.UTF_8);
    }
}
