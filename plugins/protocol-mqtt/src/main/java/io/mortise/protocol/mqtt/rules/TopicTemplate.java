// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.spi.broker.Address;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A topic or filter with placeholders. They are replaced in one pass, so a value that looks like a
 * placeholder is ordinary text.
 */
final class TopicTemplate {
    static final String CLIENT_ID = "${clientid}";
    static final String USER_NAME = "${username}";
    static final String HOST = "${host}";
    static final String PORT = "${port}";

    /** A group has one digit: as in EMQX, {@code $10} is the first group and a zero. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\d|\\$\\{[^}]*}?");

    /** Limits how much longer than its packet a client can make a topic. */
    private static final int MAX_VALUE_BYTES = 1_024;

    private final String rule;

    /** The texts before, between and after the placeholders. */
    private final List<String> literals = new ArrayList<>();

    private final List<String> placeholders = new ArrayList<>();

    /**
     * Parses a template.
     *
     * @param rule the name of the rule, for messages
     * @param names the placeholders other than groups that the text may contain
     * @param groups the number of groups that the text may refer to
     * @throws IllegalArgumentException if the text has another placeholder
     */
    TopicTemplate(String rule, String text, Set<String> names, int groups) {
        this.rule = rule;
        int end = 0;
        for (Matcher found = PLACEHOLDER.matcher(text); found.find(); end = found.end()) {
            String placeholder = found.group();
            int group = group(placeholder);
            if (!names.contains(placeholder) && (group < 1 || group > groups)) {
                throw new IllegalArgumentException(
                        group < 0
                                ? placeholder + " is not a placeholder of this setting"
                                : "there is no group " + placeholder);
            }
            literals.add(text.substring(end, found.start()));
            placeholders.add(placeholder);
        }
        literals.add(text.substring(end));
    }

    private static int group(String placeholder) {
        return Character.digit(placeholder.charAt(1), 10);
    }

    /** Returns the text with a letter for each placeholder, to check its syntax. */
    String sample() {
        return String.join("x", literals);
    }

    /**
     * Replaces the placeholders.
     *
     * @param match the groups, or null if the template has none
     * @param original the topic that is being replaced, or an empty text
     */
    String expand(Client client, @Nullable MatchResult match, String original)
            throws RuleException {
        StringBuilder out = new StringBuilder(literals.getFirst());
        for (int i = 0; i < placeholders.size() && out.length() <= Address.MAX_BYTES; i++) {
            out.append(value(placeholders.get(i), client, match)).append(literals.get(i + 1));
        }
        String result = out.toString();
        requireLength(rule, result);
        if (result.startsWith("$")
                && literals.getFirst().isEmpty()
                && !firstLevel(result).equals(firstLevel(original))) {
            throw new RuleException(rule, "a placeholder would make the topic begin with $");
        }
        return result;
    }

    static void requireLength(String rule, String result) throws RuleException {
        if (result.isEmpty() || ByteBufUtil.utf8Bytes(result) > Address.MAX_BYTES) {
            throw new RuleException(
                    rule, "the result is empty or longer than " + Address.MAX_BYTES + " bytes");
        }
    }

    private static String firstLevel(String topic) {
        int end = topic.indexOf('/');
        return end < 0 ? topic : topic.substring(0, end);
    }

    private String value(String placeholder, Client client, @Nullable MatchResult match)
            throws RuleException {
        return switch (placeholder) {
            case CLIENT_ID -> oneLevel("client identifier", client.clientId());
            case USER_NAME -> oneLevel("user name", userName(client.principal()));
            case HOST -> oneLevel("host", host(client.remote()));
            case PORT -> Integer.toString(client.remote().getPort());
            default ->
                    Objects.requireNonNullElse(
                            Objects.requireNonNull(match).group(group(placeholder)), "");
        };
    }

    private String userName(@Nullable Principal principal) throws RuleException {
        if (principal == null || principal.anonymous()) {
            throw new RuleException(rule, "an anonymous client has no user name");
        }
        return principal.name();
    }

    private static String host(InetSocketAddress remote) {
        return remote.getAddress() == null
                ? remote.getHostString()
                : NetUtil.toAddressString(remote.getAddress());
    }

    /** A value with a slash or a wildcard would reach the topics of other clients. */
    private String oneLevel(String what, String value) throws RuleException {
        if (!TopicSyntax.isName(value) || value.indexOf('/') >= 0) {
            throw new RuleException(rule, "the " + what + " contains /, + or #");
        }
        if (ByteBufUtil.utf8Bytes(value) > MAX_VALUE_BYTES) {
            throw new RuleException(rule, "the " + what + " exceeds " + MAX_VALUE_BYTES + " bytes");
        }
        return value;
    }
}
