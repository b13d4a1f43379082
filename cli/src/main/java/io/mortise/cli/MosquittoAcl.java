// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts mosquitto's {@code acl_file} to access rules. */
final class MosquittoAcl {
    private static final String ANONYMOUS = "ANONYMOUS";
    private static final String USER_NAME = "{user}";
    private static final String CLIENT_ID = "{client_id}";
    private static final Set<String> ACCESS = Set.of("read", "write", "readwrite", "deny");

    /** The topic that stores the messages whose first level cannot become a topic. */
    private static final String CATCH_ALL = "mqtt";

    private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.\\.?$)[a-zA-Z0-9._-]{1,249}");

    /** The default of {@code topics.autoCreate.limit}. */
    private static final int MAX_CREATED_TOPICS = 1_000;

    /** A rule on topics, with the number of the line that it comes from. */
    record Rule(
            int line, boolean deny, String user, String operation, String type, String pattern) {}

    private final List<Rule> rules = new ArrayList<>();
    private final SortedMap<Integer, String> faults = new TreeMap<>();

    /** The first levels that are written and are topic names. */
    private final Set<String> topics = new HashSet<>();

    /** The first line that allows each user to write. */
    private final Map<String, Integer> writers = new LinkedHashMap<>();

    /** The users who may write to a first level that need not be a topic name. */
    private final Set<String> catchAllWriters = new HashSet<>();

    private boolean lostDenial;

    /** The user of the following {@code topic} lines, or null if that user has no equivalent. */
    private @Nullable String user = ANONYMOUS;

    MosquittoAcl(String text) {
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            try {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    read(number, line);
                }
            } catch (IllegalArgumentException noEquivalent) {
                faults.put(number, String.valueOf(noEquivalent.getMessage()));
                lostDenial |= line.matches("\\S+\\s+deny\\s.*");
            }
        }
        allowCreatingCatchAll();
    }

    List<Rule> rules() {
        return rules;
    }

    /** Returns the reason for each line that has no equivalent, by line number. */
    SortedMap<Integer, String> faults() {
        return faults;
    }

    /** Returns true if one of the {@link #faults} is in a line that denies. */
    boolean lostDenial() {
        return lostDenial;
    }

    private void read(int number, String line) {
        String[] words = line.split("\\s+", 2);
        String rest = words.length < 2 ? "" : words[1];
        switch (words[0]) {
            case "user" -> {
                user = null;
                if (rest.isEmpty() || rest.equals("*") || rest.equals(ANONYMOUS)) {
                    throw new IllegalArgumentException("'" + rest + "' cannot be a user's name");
                }
                user = rest;
            }
            case "topic" -> {
                if (user == null) {
                    throw new IllegalArgumentException("it follows a line that was not imported");
                }
                add(number, user, rest, false);
            }
            case "pattern" -> add(number, "*", rest, true);
            default -> {
                user = null; // It may be a misspelt 'user', whose topics are not the last user's.
                throw new IllegalArgumentException("expected 'user', 'topic' or 'pattern'");
            }
        }
    }

    private void add(int number, String who, String accessAndTopic, boolean placeholders) {
        String[] words = accessAndTopic.split("\\s+", 2);
        String access = words.length == 2 ? words[0] : "readwrite";
        String topic = words[words.length - 1];
        if (!ACCESS.contains(access)) {
            throw new IllegalArgumentException(
                    "'" + access + "' is none of read, write, readwrite and deny");
        }
        List<String> levels = levels(topic, placeholders);
        boolean deny = access.equals("deny");
        // A rule's filter has no placeholder for the client id, and its leading wildcard also
        // matches
        // topics that begin with '$'.
        boolean regex = levels.contains(CLIENT_ID) || isWildcard(levels.getFirst());
        String type = regex ? "regex" : "filter";
        String pattern = regex ? regex(levels) : String.join("/", levels);
        if (!access.equals("write")) {
            rules.add(new Rule(number, deny, who, "read", type, pattern));
        }
        if (!access.equals("read")) {
            rules.add(new Rule(number, deny, who, "write", type, pattern));
        }
        if (access.endsWith("write") && !levels.getFirst().equals("$SYS")) {
            allowCreating(number, who, levels.getFirst());
        }
    }

    /** The first message creates the topic that is its first level. */
    private void allowCreating(int number, String who, String first) {
        writers.putIfAbsent(who, number);
        if (isWildcard(first) || first.equals(CLIENT_ID)) {
            rules.add(new Rule(number, false, who, "create", "regex", regex(List.of(first))));
        } else if (!first.isEmpty() && !first.startsWith("$")) {
            rules.add(new Rule(number, false, who, "create", "filter", first));
        }
        if (TOPIC_NAME.matcher(first).matches()) {
            topics.add(first);
        } else if (!isWildcard(first)) { // The rule for a wildcard covers every name.
            catchAllWriters.add(who);
        }
    }

    /**
     * Lets the users whose messages can be stored in the catch-all topic create it. That is every
     * writer if the file has too many topics, or two that differ only in '.' and '_'.
     */
    private void allowCreatingCatchAll() {
        long distinct = topics.stream().map(it -> it.replace('.', '_')).distinct().count();
        boolean diverts = topics.size() > MAX_CREATED_TOPICS || distinct < topics.size();
        writers.forEach(
                (who, number) -> {
                    if (diverts || catchAllWriters.contains(who)) {
                        rules.add(new Rule(number, false, who, "create", "filter", CATCH_ALL));
                    }
                });
    }

    /** Splits a topic filter, and replaces mosquitto's placeholders with those of rules. */
    private static List<String> levels(String topic, boolean placeholders) {
        if (topic.isEmpty()) {
            throw new IllegalArgumentException("the topic is missing");
        } else if (topic.contains(USER_NAME) || topic.contains(CLIENT_ID)) {
            throw new IllegalArgumentException("in a rule, {user} and {client_id} cannot be text");
        }
        List<String> levels = new ArrayList<>(List.of(topic.split("/", -1)));
        for (int i = 0; i < levels.size(); i++) {
            String level = levels.get(i);
            boolean wildcard = level.contains("+") || level.contains("#");
            if (wildcard && (!isWildcard(level) || (level.equals("#") && i < levels.size() - 1))) {
                throw new IllegalArgumentException("'" + topic + "' is not a valid topic filter");
            } else if (placeholders && level.contains("%c") && !level.equals("%c")) {
                throw new IllegalArgumentException(
                        "the placeholder for the client id must be a whole level");
            } else if (placeholders) {
                levels.set(i, level.replace("%u", USER_NAME).replace("%c", CLIENT_ID));
            }
        }
        return levels;
    }

    private static boolean isWildcard(String level) {
        return level.equals("+") || level.equals("#");
    }

    private static String regex(List<String> levels) {
        var regex = new StringBuilder("(?s)^");
        if (isWildcard(levels.getFirst()) || levels.getFirst().equals(CLIENT_ID)) {
            regex.append("(?!\\$)");
        }
        int captures = 0;
        for (int i = 0; i < levels.size(); i++) {
            String level = levels.get(i);
            String separator = i == 0 ? "" : "/";
            if (level.equals("#")) {
                return regex.append(i == 0 ? "" : "(?:/|\\z)").toString();
            }
            regex.append(separator);
            if (level.equals("+")) {
                regex.append("[^/]*");
            } else if (level.equals(CLIENT_ID)) {
                // The client chooses its id. What follows the id must be what follows this level,
                // so that an id with '/' matches nothing.
                regex.append("(?=[^/+#]*+(.*))" + CLIENT_ID + "(?=\\" + ++captures + "\\z)");
            } else {
                regex.append(
                        Stream.of(level.split(Pattern.quote(USER_NAME), -1))
                                .map(text -> text.isEmpty() ? "" : Pattern.quote(text))
                                .collect(Collectors.joining(USER_NAME)));
            }
        }
        return regex.append("\\z").toString();
    }
}
