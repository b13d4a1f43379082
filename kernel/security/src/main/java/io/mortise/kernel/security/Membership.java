// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The groups of one user, and their format as a definition in the metadata.
 *
 * @param groups the names, sorted
 * @param source {@link #STORED}, {@link #CERTIFICATE}, or the id of the plugin that accepted the
 *     user's last login
 * @param revoked true if the source no longer knows the user, who then has no rights
 */
record Membership(List<String> groups, String source, boolean revoked) {
    /** The source of a stored user's groups. */
    static final String STORED = "";

    /** The source of the groups that a listener gives. No plugin can have this id. */
    static final String CERTIFICATE = "/certificate";

    /** The owner of the definitions. No plugin can have this id. */
    static final String OWNER = "/groups";

    private static final ObjectMapper JSON = new ObjectMapper();

    static Membership of(Collection<String> groups, String source) {
        return new Membership(groups.stream().sorted().toList(), source, false);
    }

    /** Returns true if the groups come from a login, not from an administrator. */
    boolean isExternal() {
        return !source.equals(STORED);
    }

    /** Returns the membership of a user in an image, or null. */
    static @Nullable Membership find(MetadataImage image, Principal user) {
        String text =
                user.anonymous()
                        ? null
                        : image.definitions().find(new DefinitionKey(OWNER, name(user)));
        return text == null ? null : parse(text);
    }

    static List<String> groups(MetadataImage image, Principal user) {
        Membership found = find(image, user);
        return found == null ? List.of() : found.groups;
    }

    DefinitionPut put(Principal user) {
        ObjectNode text = JSON.createObjectNode().put("source", source).put("revoked", revoked);
        groups.forEach(text.putArray("groups")::add);
        return new DefinitionPut(OWNER, name(user), text.toString());
    }

    /** Returns the records that remove a user's membership; none if the user has none. */
    static List<MetadataRecord> removal(MetadataImage image, Principal user) {
        return find(image, user) == null
                ? List.of()
                : List.of(new DefinitionRemoved(OWNER, name(user)));
    }

    /** Returns the records that remove up to {@code max} of a tenant's memberships from logins. */
    static List<MetadataRecord> removalOfExternal(MetadataImage image, TenantId tenant, int max) {
        String prefix = tenant.name() + "/";
        List<MetadataRecord> records = new ArrayList<>();
        image.definitions()
                .forEach(
                        (key, text) -> {
                            if (records.size() < max
                                    && key.plugin().equals(OWNER)
                                    && key.name().startsWith(prefix)
                                    && parse(text).isExternal()) {
                                records.add(new DefinitionRemoved(OWNER, key.name()));
                            }
                        });
        return records;
    }

    static String name(Principal user) {
        return user.tenant().name() + "/" + user.name();
    }

    static Principal user(String definitionName) {
        String[] parts = definitionName.split("/", 2);
        return new Principal(new TenantId(parts[0]), parts[1], false);
    }

    static Membership parse(String text) {
        try {
            JsonNode fields = JSON.readTree(text);
            return new Membership(
                    fields.path("groups").valueStream().map(JsonNode::asText).toList(),
                    fields.path("source").asText(),
                    fields.path("revoked").asBoolean());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("a stored group membership is not valid JSON", e);
        }
    }
}
