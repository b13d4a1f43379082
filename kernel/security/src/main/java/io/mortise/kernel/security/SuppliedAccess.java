// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What users.yaml last supplied. It tells an edit of the file from a change through an API.
 *
 * @param digest the digest of the file, encoded like a password because it is derived from them. It
 *     is empty if the file must be compared in full, and null if no file has been recorded
 * @param rules the ids of the rules
 */
record SuppliedAccess(@Nullable String digest, Map<Principal, User> users, Set<String> rules) {
    static final SuppliedAccess NONE = new SuppliedAccess(null, Map.of(), Set.of());

    /** The owner of the definitions. No plugin can have this id. */
    private static final String OWNER = "$users-file";

    private static final String DIGEST = "digest";
    private static final String USER = "user/";
    private static final String RULE = "rule/";
    private static final int MAX_RECORDS_PER_CHANGE = 500;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A user's secrets in their stored form, and its groups in their sorted order. */
    record User(String credential, List<String> groups) {}

    static SuppliedAccess of(MetadataImage image) {
        Map<String, String> stored = definitions(image);
        Map<Principal, User> users = new HashMap<>();
        Set<String> rules = new HashSet<>();
        stored.forEach(
                (name, text) -> {
                    if (name.startsWith(USER)) {
                        users.put(Membership.user(name.substring(USER.length())), parse(text));
                    } else if (name.startsWith(RULE)) {
                        rules.add(name.substring(RULE.length()));
                    }
                });
        return new SuppliedAccess(stored.get(DIGEST), users, rules);
    }

    /** Replaces the stored record, and blocks until that is committed. */
    void store(Metadata metadata) {
        Map<String, String> wanted = new LinkedHashMap<>();
        users.forEach(
                (user, value) ->
                        wanted.put(
                                USER + Membership.name(user), JSON.valueToTree(value).toString()));
        rules.forEach(id -> wanted.put(RULE + id, "{}"));
        if (digest != null) {
            wanted.put(DIGEST, digest); // Last, so that an interrupted import is repeated.
        }
        Map<String, String> stored = definitions(metadata.image());
        List<MetadataRecord> records = new ArrayList<>();
        stored.keySet().stream()
                .filter(it -> !wanted.containsKey(it))
                .forEach(it -> records.add(new DefinitionRemoved(OWNER, it)));
        wanted.forEach(
                (name, text) -> {
                    if (!text.equals(stored.get(name))) {
                        records.add(new DefinitionPut(OWNER, name, text));
                    }
                });
        for (int from = 0; from < records.size(); from += MAX_RECORDS_PER_CHANGE) {
            int to = Math.min(records.size(), from + MAX_RECORDS_PER_CHANGE);
            Change<Void> part = Change.of(records.subList(from, to));
            Stages.join(metadata.change(_ -> part));
        }
    }

    private static Map<String, String> definitions(MetadataImage image) {
        Map<String, String> found = new HashMap<>();
        image.definitions()
                .forEach(
                        (key, text) -> {
                            if (key.plugin().equals(OWNER)) {
                                found.put(key.name(), text);
                            }
                        });
        return found;
    }

    private static User parse(String text) {
        try {
            return JSON.readValue(text, User.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("the record of users.yaml is not valid JSON", e);
        }
    }
}
