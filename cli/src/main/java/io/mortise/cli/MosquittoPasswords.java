// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The contents of mosquitto's {@code password_file}.
 *
 * @param faults the reason for each line that has no equivalent, by line number
 */
record MosquittoPasswords(List<User> users, SortedMap<Integer, String> faults) {
    /**
     * Salted SHA-512 ({@code $6$}), or PBKDF2 with SHA-512 and an iteration count ({@code $7$}).
     */
    private static final Pattern HASH =
            Pattern.compile(
                    "\\$(?:6|7\\$[1-9][0-9]{0,5})\\$(?:[A-Za-z0-9+/]{4}){1,32}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?\\$[A-Za-z0-9+/]{86}==");

    /**
     * One user of the file.
     *
     * @param credential the hash in the form that auth-builtin stores
     */
    record User(int line, String name, String credential) {}

    static MosquittoPasswords parse(String text) {
        List<User> users = new ArrayList<>();
        SortedMap<Integer, String> faults = new TreeMap<>();
        Map<String, Integer> lineOfName = new HashMap<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            // The messages never quote the line, which may hold a password.
            String[] parts = line.split(":", 2);
            String name = parts[0].strip();
            if (parts.length < 2 || name.isEmpty()) {
                faults.put(number, "expected NAME:HASH");
            } else if (!HASH.matcher(parts[1].strip()).matches()) {
                faults.put(
                        number,
                        "the password of '%s' is not a hash of the kind $6$ or $7$. Set it with 'mortise user put'"
                                .formatted(name));
            } else if (lineOfName.putIfAbsent(name, number) != null) {
                faults.put(
                        number, "'%s' is already in line %d".formatted(name, lineOfName.get(name)));
            } else {
                users.add(new User(number, name, "mosquitto" + parts[1].strip()));
            }
        }
        return new MosquittoPasswords(users, faults);
    }
}
