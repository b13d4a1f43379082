// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Creates marked secrets, and records the places that show one. Thread-safe. */
final class Marks {
    private static final Pattern MARK = Pattern.compile("(?i)Zq7x-?(\\d{4})");
    private static final Pattern BASE64 = Pattern.compile("(?:[A-Za-z0-9+/]{4}){10,}+");
    private static final int CONTEXT = 160;

    private final Map<Integer, String> owners = new ConcurrentHashMap<>();
    private final Map<String, String> leaks = new ConcurrentSkipListMap<>();

    /** Returns a new secret for a setting. */
    synchronized String create(String setting) {
        owners.put(owners.size(), setting);
        return "Zq7x%04dK9vT2mW8pL4nR6sB1dF3hJ5c".formatted(owners.size() - 1);
    }

    /** Shortens a secret to a form that cannot be told from the words of a path. */
    static String likeWords(String secret) {
        return secret.substring(0, 4) + "-" + secret.substring(4, 8);
    }

    /** Searches a text, and what it holds in Base64, as Basic authentication does. */
    void search(String place, String text) {
        searchPlain(place, text);
        BASE64.matcher(text)
                .results()
                .map(it -> new String(Base64.getDecoder().decode(it.group()), ISO_8859_1))
                .forEach(it -> searchPlain(place + " in Base64", it));
    }

    private void searchPlain(String place, String text) {
        for (MatchResult mark : MARK.matcher(text).results().toList()) {
            leaks.putIfAbsent(
                    owners.get(Integer.valueOf(mark.group(1))) + " is shown by " + place,
                    text.substring(Math.max(0, mark.start() - CONTEXT), mark.end()));
        }
    }

    List<String> leaks() {
        List<String> lines = new ArrayList<>();
        leaks.forEach((leak, context) -> lines.add(leak + ": " + context.replace('\n', ' ')));
        return lines;
    }

    int count() {
        return owners.size();
    }
}
